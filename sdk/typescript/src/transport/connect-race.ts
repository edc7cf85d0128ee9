// Opens a TCP connection to an address that may lead to several machines.
import type { ClientRequest } from "node:http";
import { isIP } from "node:net";
import type { Answer, Exchange } from "./http.js";

const SECOND_ATTEMPT_MS = 1000;
const NEXT_ATTEMPT_MS = 250;
const ATTEMPTS_MAX = 16;

interface Attempt {
  request: ClientRequest;
  exchange: Exchange;
}

/**
 * A load balancer may send a connection to a machine that is lost, and the kernel's retransmissions take the same
 * route. So after a second, four more attempts start in each second while the earlier ones stay open, and the first to
 * connect wins. Only a failure of the first attempt ends the race. With one of three machines lost, five attempts would
 * still fail one new client in 243.
 *
 * The server gets the request once: the losers are destroyed in the winner's `connect` event, before they can write.
 */
export function raceToConnect(host: string, start: (elapsedMs: number) => Attempt): Exchange {
  const first = start(0);
  if (first.request.reusedSocket) return first.exchange;

  const attempts: Attempt[] = [];
  let winner: Attempt | undefined;
  const { promise: answer, resolve } = Promise.withResolvers<Answer>();
  const finish = (attempt: Attempt): Attempt => {
    if (winner) return winner;
    winner = attempt;
    clearInterval(timer);
    for (const loser of attempts) if (loser !== attempt) loser.request.destroy();
    resolve(attempt.exchange.answer);
    return attempt;
  };
  const enter = (attempt: Attempt): void => {
    attempts.push(attempt);
    attempt.exchange.answer.then(
      () => finish(attempt),
      () => attempt === first && finish(first),
    );
    if (attempt.request.reusedSocket) return void finish(attempt);
    attempt.request.once("socket", (socket) => {
      if (!socket.connecting) return void finish(attempt);
      socket.once("lookup", () => (isResolved = true)).once("connect", () => finish(attempt));
    });
  };

  // Each attempt looks up the name again, so more attempts would only add to the load of a slow resolver.
  let isResolved = isIP(host) !== 0;
  const began = performance.now();
  const timer = setInterval(() => {
    const elapsedMs = performance.now() - began;
    if (isResolved && elapsedMs >= SECOND_ATTEMPT_MS && attempts.length < ATTEMPTS_MAX) enter(start(elapsedMs));
  }, NEXT_ATTEMPT_MS);
  enter(first);
  return {
    answer,
    get mayBeSent() {
      return winner?.exchange.mayBeSent ?? false;
    },
    abort: (reason) => finish(first).exchange.abort(reason),
  };
}
