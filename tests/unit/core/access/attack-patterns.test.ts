import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matchAttackPattern, ATTACK_PATTERN_NAMES } from '../../../../core/access/attack-patterns.ts';

test('weak spots of other programs have a name, whatever stands around them', () => {
  for (const [url, name] of [
    ['/wp-login.php', '/wp-login.php'],
    ['/blog/wp-admin/setup.php?step=1', '/wp-login.php'],
    ['/.env', '/.env'],
    ['/api/.env.production', '/.env'],
    ['/.git/config', '/.git'],
    ['/ADMIN/', '/admin'],
    ['/%2e%65nv', '/.env'],
    ['/%252eenv', '/.env'],
    ['/vendor/phpunit/eval-stdin.php', '*.php'],
    ['/telltale.sql', '/backup'],
    ['/site/backup.tar', '/backup'],
    ['/home/.ssh/id_rsa', '/.ssh'],
    ['/.aws', '/.ssh'],
    ['/phpMyAdmin/index', '/phpmyadmin'],
    ['/xmlrpc.php', '/wp-login.php'],
    ['/cgi-bin/luci', '/cgi-bin'],
    ['/HNAP1', '/cgi-bin'],
    ['/api/actuator/health', '/actuator'],
    ['/debug/pprof/heap', '/actuator'],
    ['/login.aspx', '*.php'],
    ['/x.php5', '*.php'],
    ['/../../etc/passwd', 'traversal'],
  ] as const) {
    assert.equal(matchAttackPattern(url, false), name, url);
    assert.ok(ATTACK_PATTERN_NAMES.includes(name));
  }
});

test('what people ask for has none', () => {
  for (const url of [
    '/',
    '/old-bookmark',
    '/devices/pump-1',
    '/security?tab=requests',
    '/100%',
    '/wind-power/',
    '/favicon.png',
    '/gitlab',
    '/devices/admin',
    '/administration',
    '/actuators/valve-1',
    '/cgi-bins',
    '/site.php.html',
    '/sql',
    '/devices?next=/.env',
  ])
    assert.equal(matchAttackPattern(url, false), undefined, url);
  for (const url of [
    '/v1/devices?text=O%27Higgins+or+Union',
    '/v1/devices?text=select+the+best',
    '/v1/alerts?zone=drop-off',
    '/admin/jobs',
  ])
    assert.equal(matchAttackPattern(url, true), undefined, url);
});

test('text that means to be run has a name wherever it stands', () => {
  for (const [url, name] of [
    ["/v1/devices?text=%27%20OR%20'1'='1", 'sql'],
    ['/v1/devices?text=x+UNION+ALL+SELECT+password', 'sql'],
    ['/v1/devices?text=x;%20drop%20table%20devices', 'sql'],
    ['/v1/devices?text=pg_sleep(5)', 'sql'],
    ['/v1/devices?text=%3Cscript%3Ealert(1)', 'script'],
    ['/v1/devices?text=%3Cimg%20src=x%20onerror%20=x', 'script'],
    ['/v1/devices?text=javascript:alert(1)', 'script'],
    ['/v1/devices?file=C:%5CWindows%5Csystem.ini', 'traversal'],
    ['/v1/devices?text=${jndi:ldap://x}', 'script'],
    ['/v1/devices/..%2f..%2fetc%2fpasswd', 'traversal'],
  ] as const)
    assert.equal(matchAttackPattern(url, true), name, url);
});

test('a probe has its name in its shortest spelling too', () => {
  for (const [url, name] of [
    ['/.git', '/.git'],
    ['/admin', '/admin'],
    ['/actuator', '/actuator'],
    ['/index.asp', '*.php'],
    ["/?text='or+1", 'sql'],
    ['/?text=x+onload=y', 'script'],
    ['/?file=../x', 'traversal'],
  ] as const)
    assert.equal(matchAttackPattern(url, false), name, url);
});

test('what only resembles a probe is none', () => {
  for (const url of ['/gauge.oldtown', '/?text=1+or+2', '/?text=1..5'])
    assert.equal(matchAttackPattern(url, false), undefined, url);
});
