// Runs node-redis or ioredis with default settings, as a plain and a cluster client at once. bench/clients/redis.sh
// describes the steps and the arguments.
'use strict';
const { deepStrictEqual: same, ok, rejects } = require('node:assert');
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');

const [folder, library, plainPort, ...clusterPorts] = process.argv.slice(2);
const host = '127.0.0.1';
const ROUNDS = 20;
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

const libraries = {
  'node-redis': {
    module: 'redis',
    plain: (redis) => redis.createClient({ url: `redis://${host}:${plainPort}` }).on('error', console.error).connect(),
    cluster: (redis) =>
      redis
        .createCluster({ rootNodes: clusterPorts.map((port) => ({ url: `redis://${host}:${port}` })) })
        .on('error', console.error)
        .connect(),
    async usualWork(client, key, lock, isPlain) {
      same(await client.set(lock, 'mine', { condition: 'NX', expiration: { type: 'PX', value: 60000 } }), 'OK');
      ok((await client.pTTL(lock)) > 0);
      same(await client.eval(RELEASE, { keys: [lock], arguments: ['mine'] }), 1);
      same(await client.multi().set(key, '1').incr(key).get(key).exec(), ['OK', 2, '2']);
      same(await client.mGet([key, lock]), ['2', null]);
      if (isPlain) {
        await client.watch(key);
        await client.set(key, 'changed');
        await rejects(client.multi().del(key).exec(), require('redis').WatchError);
        const found = [];
        for await (const keys of client.scanIterator({ MATCH: `${key}*`, COUNT: 1000 })) found.push(...keys);
        same(found, [key]);
      }
    },
  },
  ioredis: {
    module: 'ioredis',
    plain: (Redis) => new Redis(Number(plainPort), host).on('error', console.error),
    cluster: (Redis) => new Redis.Cluster(clusterPorts.map((port) => ({ host, port: Number(port) }))).on('error', console.error),
    async usualWork(client, key, lock, isPlain) {
      const results = async (batch) => (await batch.exec()).map(([error, result]) => error ?? result);
      same(await client.set(lock, 'mine', 'PX', 60000, 'NX'), 'OK');
      client.defineCommand('release', { numberOfKeys: 1, lua: RELEASE });
      same(await client.release(lock, 'yours'), 0);
      same(await client.release(lock, 'mine'), 1);
      same(await results(client.pipeline().set(key, '1').incr(key).get(key)), ['OK', 2, '2']);
      same(await results(client.multi().incr(key).get(key)), [3, '3']);
      const bytes = Buffer.from([0, 10, 13, 254, 255]);
      await client.set(key, bytes);
      same(await client.getBuffer(key), bytes);
      if (isPlain) {
        await client.watch(key);
        await client.set(key, 'changed');
        same(await client.multi().del(key).exec(), null);
      }
    },
  },
};
const chosen = libraries[library];

async function work(name, mode) {
  const client = await chosen[mode](require(chosen.module));
  const usualWork = (when) => chosen.usualWork(client, `{${name}}:${when}:key`, `{${name}}:${when}:lock`, mode === 'plain');
  const written = [];
  let [rounds, acknowledged, unknown, refused] = [0, 0, 0, 0];

  async function writeRound() {
    const round = rounds++;
    try {
      await client.incr(`${name}:counter`);
      acknowledged++;
    } catch (error) {
      console.error(error);
      if (/^(CLUSTERDOWN|TRYAGAIN)/.test(error.message)) refused++;
      else unknown++;
    }
    await client.set(`${name}:${round}`, `value ${round}`).then(() => written.push(round), console.error);
    await sleep(25);
  }

  async function writeRounds() {
    const enough = written.length + ROUNDS;
    while (written.length < enough) await writeRound();
  }

  await usualWork('before');
  await writeRounds();
  fs.mkdirSync(`${folder}/${name}.ready`);
  while (!fs.existsSync(`${folder}/failed-over`)) await writeRound();
  await writeRounds();
  await usualWork('after');
  for (const round of written) same(await client.get(`${name}:${round}`), `value ${round}`);
  const counter = Number(await client.get(`${name}:counter`));
  const counts =
    `counter ${counter} of ${acknowledged} acknowledged and ${unknown} unknown; ${refused} refused; ` +
    `all ${written.length} acknowledged SETs read back`;
  const doubled = counter - acknowledged - unknown;
  ok(counter >= acknowledged && doubled <= (mode === 'cluster' ? 1 : 0), counts);
  return counts + (doubled > 0 ? '; the client sent one INCR twice' : '');
}

async function run(mode) {
  const name = `${library}-${mode}`;
  const title = `${library} ${require(`${chosen.module}/package.json`).version}, ${mode}`;
  try {
    console.log(`ok ${title}: ${await work(name, mode)}`);
    return true;
  } catch (error) {
    console.log(`FAILED ${title}: ${error.message}`);
    console.error(error);
    return false;
  } finally {
    fs.mkdirSync(`${folder}/${name}.ready`, { recursive: true });
  }
}

Promise.all(['plain', 'cluster'].map(run)).then((results) => process.exit(results.every(Boolean) ? 0 : 1));
