// The job of Socket.IO's Redis adapter. bench/clients/redis-libraries.sh passes the library, a directory and three
// ports, the leader's last.
const assert = require('node:assert');
const { once } = require('node:events');
const fs = require('node:fs');
const http = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');
const { createAdapter } = require('@socket.io/redis-adapter');
const Redis = require('ioredis');
const { Server } = require('socket.io');
const { io: connect } = require('socket.io-client');

const BROADCASTS = 20;
const [library, directory, ...ports] = process.argv.slice(2);

async function until(what, condition, seconds = 20) {
  const deadline = Date.now() + 1000 * seconds;
  while (!(await condition())) {
    assert(Date.now() < deadline, `not within ${seconds} s: ${what}`);
    await sleep(20);
  }
}

// Starts a Socket.IO server that uses one node, and connects one socket to it.
async function startSite(port) {
  const [publisher, subscriber] = [0, 1].map(() => new Redis(Number(port), '127.0.0.1').on('error', () => console.error(`lost port ${port}`)));
  const listener = http.createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const server = new Server(listener, { adapter: createAdapter(publisher, subscriber) });
  const socket = connect(`http://127.0.0.1:${listener.address().port}`, { transports: ['websocket'] });
  await once(socket, 'connect');
  await subscriber.ping(); // Its reply follows the confirmations of the adapter's subscriptions.
  return { server, socket, publisher };
}

async function check(sites) {
  const ids = (sockets) => sockets.map((socket) => socket.id).sort();
  const numbers = [...Array(BROADCASTS).keys()];
  for (const [sender, { server }] of sites.entries()) {
    const event = `from ${sender} of ${sites.length}`;
    const received = sites.map(() => []);
    sites.forEach(({ socket }, site) => socket.on(event, (number) => received[site].push(number)));
    numbers.forEach((number) => server.emit(event, number));
    await until('every socket receives every broadcast', () => received.every((each) => each.length >= BROADCASTS));
    received.forEach((each) => assert.deepEqual(each, numbers));
    const found = await server.fetchSockets();
    assert.deepEqual(ids(found), ids(sites.map((site) => site.socket)), `fetchSockets found ${found.length} of ${sites.length} sockets`);
  }
}

async function run() {
  const sites = await Promise.all(ports.map(startSite));
  await check(sites);
  fs.writeFileSync(`${directory}/${library}.ready`, '');
  await until('the failover', () => fs.existsSync(`${directory}/failed-over`), 140);
  // The failover disconnects subscribers, and ioredis subscribes again. A PUBLISH succeeds once the new leader serves.
  const survivors = sites.slice(0, 2);
  for (const { server, publisher } of survivors) {
    await until('both servers are subscribed again', () => publisher.publish('probe', '')
      .then(() => server.of('/').adapter.serverCount())
      .then((count) => count === survivors.length, (error) => console.error(error.message)));
  }
  await check(survivors);
  return 'broadcasts and fetchSockets reached 3 of 3 sockets, and 2 of 2 after the failover';
}

run().then(
  (report) => { console.log(report); process.exit(0); },
  (error) => { console.error(error.message); process.exit(1); });
