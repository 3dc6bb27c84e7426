// The jobs of redlock and rate-limiter-flexible. bench/clients/redis-libraries.sh passes the library, a directory and
// two ports.
const assert = require('node:assert');
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');

const [library, directory, ...ports] = process.argv.slice(2);
const clients = ports.map((port) => new Redis(Number(port), '127.0.0.1'));

// Runs a round with each client at once, before, during and after the failover.
async function throughFailover(round) {
  const counts = { acknowledged: 0, unknown: 0 };
  const runUntil = (isDone) => Promise.all(clients.map(async (_, client) => {
    while (!isDone()) {
      await round(client).then(() => counts.acknowledged++, (error) => { counts.unknown++; console.error(error.message); });
      await sleep(20);
    }
  }));
  await runUntil(() => counts.acknowledged >= 20);
  fs.writeFileSync(`${directory}/${library}.ready`, '');
  await runUntil(() => fs.existsSync(`${directory}/failed-over`));
  const enough = counts.acknowledged + 20;
  await runUntil(() => counts.acknowledged >= enough);
  return counts;
}

async function lock() {
  const Redlock = require('redlock');
  const redlocks = clients.map((client) => new Redlock([client], { retryCount: 400, retryDelay: 30, retryJitter: 20 }));
  let holder = null;
  let overlaps = 0;
  const counts = await throughFailover(async (client) => {
    const held = await (await redlocks[client].lock('redlock', 8000)).extend(8000);
    overlaps += holder !== null && holder.expiration > Date.now() ? 1 : 0;
    holder = held;
    await sleep(20);
    holder = null;
    await held.unlock();
  });
  assert.equal(overlaps, 0);
  return `held ${counts.acknowledged} times, by one at a time; ${counts.unknown} errors`;
}

async function limit() {
  const { RateLimiterRedis } = require('rate-limiter-flexible');
  const points = 30;
  const limiters = clients.map((storeClient) => new RateLimiterRedis({ storeClient, points, duration: 3600 }));
  let granted = 0;
  const { acknowledged, unknown } = await throughFailover((client) => limiters[client].consume('user').then(
    () => granted++,
    (refusal) => { if (refusal instanceof Error) throw refusal; }));
  const { consumedPoints } = await limiters[0].get('user');
  const report = `granted ${granted} of ${points}; counted ${consumedPoints} of ${acknowledged} acknowledged and ${unknown} unknown`;
  assert(granted <= points && granted >= points - unknown, report);
  assert(consumedPoints >= acknowledged && consumedPoints <= acknowledged + unknown, report);
  return report;
}

(library === 'redlock' ? lock() : limit()).then(console.log).finally(() => clients.forEach((client) => client.disconnect()));
