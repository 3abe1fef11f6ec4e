/** Browser code that sets a phone's clock and records what a resident gets. It runs before the page's own scripts. */

/**
 * A wall clock that is wrong by `errorMs`, and `trueMs()`, the server's time. After `skipTo(ms)`, time stands still at
 * that moment until the next call, for both of the phone's clocks and for the times that the server sends.
 */
export const clock = (errorMs: number): string => `if (globalThis.trueMs === undefined) {
  const [wall, monotonic] = [Date.now, performance.now.bind(performance)];
  const monotonicOriginMs = wall() - monotonic();
  let heldMs;
  globalThis.behindMs = 0;
  globalThis.trueMs = () => heldMs ?? wall() - behindMs;
  globalThis.isTimeShifted = () => heldMs !== undefined || behindMs > 0;
  globalThis.skipTo = (ms) => (heldMs = Math.max(ms, trueMs()));
  performance.now = () => (heldMs === undefined ? monotonic() - behindMs : heldMs - monotonicOriginMs);
  Date.now = () => trueMs() + ${errorMs};
  Date = new Proxy(Date, { construct: (Real, given) => new Real(...(given.length > 0 ? given : [Date.now()])) });
  const { get } = Headers.prototype;
  Headers.prototype.get = function (name) {
    return name === 'date' && isTimeShifted() ? new Date(trueMs()).toUTCString() : get.call(this, name);
  };
}`;

/**
 * Reports what the server sends. The page starts `stallMs` in the past and loses that time between the arrival of its
 * first `hello` and its handling, as a suspended phone does.
 */
export const network = (stallMs: number): string => `{
  behindMs = ${stallMs};
  WebSocket = class extends WebSocket {
    constructor(...given) {
      super(...given);
      const openedMs = new Event('').timeStamp;
      this.addEventListener('message', (event) => {
        const message = JSON.parse(event.data);
        if (message.type === 'alert') note({ kind: 'version', publishedMs: Math.floor(message.decided_us / 1000) });
        if (message.type !== 'hello') return;
        note({ kind: 'hello', handshakeMs: new Event('').timeStamp - openedMs });
        if (isTimeShifted())
          Object.defineProperty(event, 'data', { value: JSON.stringify({ ...message, time_us: trueMs() * 1000 }) });
        behindMs = 0;
      });
    }
  };
  const { json } = Response.prototype;
  Response.prototype.json = async function () {
    const body = await json.call(this);
    const updatedAt = this.url.endsWith('/v1/public') ? body.alerts?.[0]?.updated_at : undefined;
    if (updatedAt !== undefined) note({ kind: 'version', publishedMs: Date.parse(updatedAt) });
    return body;
  };
}`;

/** Reports each distinct screen, each sound's start and stop, and each sentence. Comes before `network`. */
export const RECORDER = `{
  globalThis.note = (event) => void record({ atMs: trueMs(), ...event });
  const textOf = (selector) => document.querySelector(selector)?.innerText.replace(/\\s+/g, ' ').trim();
  let shown;
  new MutationObserver(() => {
    const isWarning = document.querySelector('main.warning') !== null;
    const text = textOf('main')?.replace(/checked \\d+ s ago/i, 'checked');
    if (text === undefined || text === shown) return;
    note({ kind: 'screen', text: (shown = text), isWarning, timer: textOf('[role=timer]') });
  }).observe(document, { subtree: true, childList: true, characterData: true });

  const { start, stop } = AudioBufferSourceNode.prototype;
  const playing = new Set();
  const end = (source) => playing.delete(source) && note({ kind: 'silence', seconds: source.buffer.duration });
  AudioBufferSourceNode.prototype.start = function (...given) {
    playing.add(this);
    this.addEventListener('ended', () => end(this));
    note({ kind: 'sound', seconds: this.buffer.duration, isLooping: this.loop });
    return start.apply(this, given);
  };
  AudioBufferSourceNode.prototype.stop = function (...given) {
    if (given.length === 0) end(this);
    return stop.apply(this, given);
  };
  addEventListener('pagehide', () => playing.forEach(end));

  const speak = speechSynthesis.speak.bind(speechSynthesis);
  speechSynthesis.speak = (utterance) => {
    if (utterance.text !== '') note({ kind: 'speech', text: utterance.text });
    speak(utterance);
  };
}`;

/** `listen()` measures the RMS level and the pitch of what reaches the speaker. */
export const MICROPHONE = `{
  const { connect } = AudioNode.prototype;
  let analyser;
  AudioNode.prototype.connect = function (target, ...rest) {
    if (target instanceof AudioDestinationNode) connect.call(this, (analyser ??= this.context.createAnalyser()));
    return connect.call(this, target, ...rest);
  };
  window.listen = () => {
    const samples = new Float32Array(analyser.fftSize);
    analyser.getFloatTimeDomainData(samples);
    const cycles = samples.filter((sample, index) => sample > 0 && samples[index - 1] <= 0).length;
    return { level: Math.hypot(...samples) / Math.sqrt(samples.length), hz: (cycles * analyser.context.sampleRate) / samples.length };
  };
}`;

/** For the service worker: sets `hasShown` once the next notification has been shown. */
export const SHOWN_FLAG = `{
  self.hasShown = false;
  registration.showNotification = (...given) =>
    ServiceWorkerRegistration.prototype.showNotification.apply(registration, given).then(() => void (self.hasShown = true));
}`;
