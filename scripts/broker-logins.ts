import '../cli/fleet/broker-logins/keep-logins.ts';
