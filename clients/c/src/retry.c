/* What to do about each failure of docs/protocol.md. */
#include "core.h"

#define FIRST_BACKOFF_MS 250
/* Short, because a sensor that backs off cannot warn. */
#define MAX_BACKOFF_MS 4000
/* Slow enough never to be blocked for repeated failures. */
#define OPERATOR_WAIT_MS 60000
/* A rotation can hold the connection for 5 s, during which readings wait. */
#define MAX_ROTATION_BACKOFF_MS 64000
#define IMMEDIATE_CORRECTIONS 6

static const struct {
  const char *code;
  tt_action action;
} ACTIONS[] = {
    {"blocked", TT_RETRY},
    {"timestamp-skew", TT_SET_CLOCK},
    {"nonce-too-old", TT_NEW_NONCE},
    /* Every attempt has a new nonce, so this is a collision with an earlier boot, not an acknowledgement. */
    {"replay-detected", TT_NEW_NONCE},
    {"schema-invalid", TT_BAD_CONTENT},
    {"malformed-body", TT_BAD_CONTENT},
    {"key-expired", TT_KEY_ENDED},
    {"key-revoked", TT_KEY_ENDED},
    {"key-exists", TT_KEY_EXISTS},
};

tt_action tt_action_of(const tt_response *response) {
  char code[32];
  int status = response->reply.status;
  if (status < 400 || status >= 500 || status == 408 || status == 429) return TT_RETRY;
  if (status == 413) return TT_BAD_CONTENT;
  /* Without a code the reply is from a proxy, which may be restarting. */
  if (!tt_reply_field(&response->reply, "code", code, sizeof code)) return TT_RETRY;
  for (size_t i = 0; i < sizeof ACTIONS / sizeof ACTIONS[0]; i++) {
    if (strcmp(code, ACTIONS[i].code) == 0) return ACTIONS[i].action;
  }
  return TT_ASK_OPERATOR;
}

void tt_set_phase(telltale_client *client, telltale_phase phase) {
  tt_lock(client);
  client->status.phase = phase;
  tt_unlock(client);
}

static void put_field(tt_text *text, const char *separator, const tt_reply *reply, const char *name) {
  char value[128];
  tt_reply_field(reply, name, value, sizeof value);
  if (value[0] == '\0') return;
  tt_put(text, separator);
  tt_put(text, value);
}

/* For replies that name no fix. */
static const char *fix_for(const tt_reply *reply) {
  char code[32];
  bool has_code = tt_reply_field(reply, "code", code, sizeof code);
  /* Newer releases of uWebSockets answer HTTP/1.0 with 400. */
  bool may_be_http_1_0 = reply->status == 505 || (reply->status == 400 && !has_code);
  if (may_be_http_1_0) return ": a proxy must use HTTP/1.1 to ingest (nginx: proxy_http_version 1.1)";
  return strcmp(code, "too-many-keys") == 0 ? ": revoke the old key, and the rotation continues" : NULL;
}

void tt_log_response(telltale_client *client, const char *subject, const tt_response *response) {
  char line[224];
  tt_text text = tt_text_in(line, sizeof line);
  tt_reply reply = response->reply;
  tt_put(&text, subject);
  tt_put(&text, ": ");
  if (reply.status == 0) {
    tt_put(&text, response->failure);
  } else {
    tt_put(&text, "HTTP ");
    tt_put_integer(&text, reply.status);
    put_field(&text, " ", &reply, "code");
    /* The first item of `errors` says more than the general detail before it. */
    for (size_t i = 0; i + 10 <= reply.body_length; i++) {
      if (memcmp(reply.body + i, "\"errors\":[", 10) != 0) continue;
      reply.body += i + 10;
      reply.body_length -= i + 10;
      break;
    }
    const char *fix = fix_for(&response->reply);
    if (fix != NULL) {
      tt_put(&text, fix);
    } else {
      put_field(&text, ": ", &reply, "detail");
    }
  }
  tt_log(client, tt_terminate(&text));
}

void tt_succeed(telltale_client *client, telltale_retry *retry) {
  if (retry == &client->retry) {
    if (retry->failures > 0) tt_log(client, "recovered");
    tt_set_phase(client, TELLTALE_ONLINE);
  }
  retry->failures = 0;
  retry->due_us = 0;
}

/* A random duration below `limit_ms`, so that a fleet does not return all at once. */
static uint32_t jitter_ms(telltale_client *client, uint32_t limit_ms) {
  uint32_t value = 0;
  if (client->port.random(client->port.context, (unsigned char *)&value, sizeof value) != 0) return limit_ms / 2;
  return value % limit_ms;
}

/* A reply without a code is not from ingest. A proxy's maintenance page must not silence a sensor for hours. */
static uint32_t retry_after_ms(const tt_reply *reply) {
  char code[32];
  uint32_t wait_ms = reply->retry_after_s * 1000;
  return wait_ms <= OPERATOR_WAIT_MS || tt_reply_field(reply, "code", code, sizeof code) ? wait_ms : OPERATOR_WAIT_MS;
}

/* Returns whether the cause of the failure has been corrected. */
static bool correct(telltale_client *client, tt_action action, const tt_response *response) {
  if (action == TT_NEW_NONCE) tt_raise_nonce(client);
  if (action != TT_SET_CLOCK || response->is_from_link) return action == TT_NEW_NONCE;
  bool is_set = tt_clock_set_server_time(client, tt_reply_server_time(&response->reply), response->received_us);
  client->clock.server_due_us = 0; /* GET /v1/time is more exact, because its round trip is symmetric. */
  return is_set;
}

void tt_fail(telltale_client *client, telltale_retry *retry, const char *subject, const tt_response *response) {
  tt_action action = tt_action_of(response);
  bool is_main = retry == &client->retry;
  bool needs_operator = action != TT_RETRY && action != TT_SET_CLOCK && action != TT_NEW_NONCE;
  if (retry->failures == 0 || action != TT_RETRY || response->reply.status != client->status.last_status) {
    tt_log_response(client, subject, response);
  }
  uint32_t limit_ms = is_main ? MAX_BACKOFF_MS : MAX_ROTATION_BACKOFF_MS;
  uint32_t backoff_ms = (uint32_t)FIRST_BACKOFF_MS << (retry->failures < 8 ? retry->failures : 8);
  if (backoff_ms > limit_ms) backoff_ms = limit_ms;
  uint32_t wait_ms = backoff_ms / 2 + jitter_ms(client, backoff_ms / 2);
  if (correct(client, action, response) && retry->failures < IMMEDIATE_CORRECTIONS) wait_ms = 0;
  if (needs_operator) wait_ms = OPERATOR_WAIT_MS - jitter_ms(client, OPERATOR_WAIT_MS / 4);
  if (response->reply.retry_after_s > 0) wait_ms = retry_after_ms(&response->reply) + jitter_ms(client, 250);
  if (!response->is_from_link && tt_fail_over(client, response) && is_main) wait_ms = 0;
  retry->due_us = tt_now(client) + wait_ms * TT_MS;
  if (retry->failures < UINT8_MAX) retry->failures++;
  if (is_main) tt_set_phase(client, needs_operator ? TELLTALE_NEEDS_OPERATOR : TELLTALE_RETRYING);
}
