/* Unix time and nonces. */
#include "core.h"
#include "queue.h"

/* 2024 and 2200. Nonces reach 2^53 in 2242. */
#define EARLIEST_US (INT64_C(1704067200) * TT_SECOND)
#define LATEST_US (INT64_C(7258118400) * TT_SECOND)
/* Smaller changes of the offset are noise from reading two clocks in turn. Ignoring them keeps samples evenly spaced.
 */
#define JITTER_US 200
/* The port's clock takes over again once it is this close to the server's. */
#define AGREEMENT_US (5 * TT_SECOND)
/* Ingest's default limit for a clock that is ahead. */
#define MAX_SKEW_US (30 * TT_SECOND)
#define SERVER_REFRESH_US (600 * TT_SECOND)
#define MAX_LEAD_STEP_S 256
#define DAY_S 86400

static bool is_plausible(int64_t unix_us) { return unix_us >= EARLIEST_US && unix_us < LATEST_US; }

/* Keeps the current offset until the server's time has been fetched. */
static void distrust_port_clock(telltale_client *client, const char *message) {
  if (client->clock.uses_server) return;
  client->clock.uses_server = true;
  client->clock.server_due_us = 0;
  tt_log(client, message);
}

bool tt_clock_update(telltale_client *client) {
  telltale_clock *clock = &client->clock;
  int64_t before_us = tt_now(client);
  int64_t unix_us = client->port.unix_us(client->port.context);
  int64_t after_us = tt_now(client);
  if (is_plausible(unix_us)) {
    int64_t offset_us = unix_us - after_us;
    int64_t step_us = tt_distance(offset_us, clock->offset_us);
    if (clock->offset_us != 0 && step_us > MAX_SKEW_US) {
      /* Only the server can tell whether the times and nonces assigned before the jump were wrong. */
      distrust_port_clock(client, "using the server's clock: the device's has jumped");
    } else if (clock->uses_server && clock->server_due_us != 0 && step_us <= AGREEMENT_US) {
      clock->uses_server = false;
      tt_log(client, "using the device's clock");
    }
    /* Preemption between the reads widens the uncertainty. */
    if (!clock->uses_server && step_us > JITTER_US + (after_us - before_us)) clock->offset_us = offset_us;
  }
  return clock->offset_us != 0;
}

/*
 * Clears Unix times that were assigned by a clock which ingest would not have accepted. Times from before a restart
 * differ by the drift of the sleep timer, and ingest may have stored them: they are wrong only if they lie ahead.
 */
static void clear_wrong_times(telltale_client *client, bool is_after_restart) {
  telltale_queue *queue = &client->queue;
  int64_t now_us = tt_now(client);
  tt_lock(client);
  for (size_t at = 0; at < queue->used;) {
    tt_entry entry = tt_queue_entry(queue, at);
    int64_t error_us = is_after_restart ? entry.start_us + entry.offset_us - (now_us + client->clock.offset_us)
                                        : tt_distance(entry.offset_us, client->clock.offset_us);
    if (entry.offset_us != 0 && error_us > MAX_SKEW_US) {
      entry.offset_us = 0;
      tt_queue_update(queue, at, &entry);
    }
    at += tt_entry_size(&entry);
  }
  tt_unlock(client);
}

bool tt_clock_set_server_time(telltale_client *client, int64_t server_us, int64_t monotonic_us) {
  telltale_clock *clock = &client->clock;
  if (!is_plausible(server_us)) return false;
  bool is_first = clock->offset_us == 0;
  bool stepped = tt_distance(server_us - monotonic_us, clock->offset_us) > MAX_SKEW_US;
  distrust_port_clock(client, is_first ? "using the server's clock: the device's is not synchronised"
                                       : "using the server's clock: the device's is wrong");
  clock->offset_us = server_us - monotonic_us;
  clock->server_due_us = monotonic_us + SERVER_REFRESH_US;
  if (stepped) {
    /* A nonce from a clock far ahead, once accepted, would lock out the next boot. */
    clock->nonce = 0;
    clear_wrong_times(client, is_first);
  }
  return true;
}

/* Ingest accepts a clock that is minutes behind, which costs a seismic node its vote. Date reveals that for free. */
void tt_clock_check(telltale_client *client, const tt_response *response) {
  telltale_clock *clock = &client->clock;
  if (response->reply.time_of_day_s < 0 || clock->uses_server || response->received_us < clock->check_due_us) return;
  int64_t ahead_s = (response->received_us + clock->offset_us) / TT_SECOND - response->reply.time_of_day_s;
  int64_t ahead_us = ((ahead_s + DAY_S / 2) % DAY_S - DAY_S / 2) * TT_SECOND;
  /* Date is rounded down, and was written at some point of the round trip. */
  int64_t uncertainty_us = TT_SECOND + response->received_us - response->sent_us;
  if (ahead_us >= -AGREEMENT_US && ahead_us <= AGREEMENT_US + uncertainty_us) return;
  /* Date may come from a proxy with a wrong clock, so it only triggers a time request, and rarely. */
  clock->check_due_us = response->received_us + SERVER_REFRESH_US;
  distrust_port_clock(client, "using the server's clock: the device's seems to be more than 5 s off");
}

int64_t tt_unix_seconds(const telltale_client *client) {
  return (tt_now(client) + client->clock.offset_us) / TT_SECOND;
}

/* Seconds times 2^20 plus microseconds: a reboot within one second still starts above every nonce used. */
static uint64_t nonce_at(const telltale_client *client, uint32_t lead_s) {
  uint64_t unix_us = (uint64_t)(tt_now(client) + client->clock.offset_us);
  return ((unix_us / TT_SECOND + lead_s) << 20) + unix_us % TT_SECOND;
}

uint64_t tt_next_nonce(telltale_client *client) {
  if (client->clock.nonce == 0) client->clock.nonce = nonce_at(client, 0);
  return ++client->clock.nonce;
}

/* The clock was ahead before the reboot, or is behind now. Searches upwards, so that nonces need no flash writes. */
void tt_raise_nonce(telltale_client *client) {
  telltale_clock *clock = &client->clock;
  /* Ingest also refuses what was signed before its log began, which a higher nonce cannot fix. */
  if (clock->nonce_lead_s > MAX_SKEW_US / TT_SECOND) {
    distrust_port_clock(client, "using the server's clock: the device's may be behind");
  }
  clock->nonce_lead_s += clock->nonce_lead_s < MAX_LEAD_STEP_S / 4 ? 3 * clock->nonce_lead_s + 2 : MAX_LEAD_STEP_S;
  uint64_t nonce = nonce_at(client, clock->nonce_lead_s);
  if (nonce > clock->nonce) clock->nonce = nonce;
}
