import '../cli/fleet/broker-logins/sidecar.ts';
