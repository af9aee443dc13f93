// A checkout in seven stages. Each stage commits together with its number, so that a retry goes on where the last
// attempt ended. BUG names a mistake, see cmd/bench/results/services.md. START_DELAY_MS is the time until the server listens.
const http = require('node:http');
const { connect, db, catalog, items, ...m } = require('./models');

const bug = (name) => process.env.BUG === name;
const locks = connect(16); // a pool of its own: requests that hold a lock must still get a connection for their work

let fee; // a cache that the first request fills

// Loads prices on four connections at once.
async function total() {
  fee ??= (await m.Setting.findByPk(1)).value;
  let sum = fee;
  await Promise.all(catalog.map(async (model) => {
    for (const id of items) {
      const row = await model.findByPk(id);
      sum += row.value;
    }
  }));
  return sum;
}

const first = { where: { id: 1 } };
const stages = {
  order: (c, tx) => m.Order.create(c, tx),
  stock: (c, tx) => m.Stock.decrement({ pieces: items.length }, { ...first, ...tx }),
  async payment(c, tx) {
    await m.Customer.decrement({ balance: c.total }, { ...first, ...tx });
    await m.Payment.create(c, tx);
  },
  invoice: (c, tx) => m.Invoice.create(c, tx),
  shipment: (c, tx) => m.Shipment.create(c, tx),
  cart: (c, tx) => m.Cart.update({ state: 'ordered' }, { where: { id: c.cart }, ...tx }),
  points: (c, tx) => m.Customer.increment({ points: 5 }, { ...first, ...tx }),
};
const names = Object.keys(stages);

async function runStage(name, c, loaded) {
  const stage = names.indexOf(name) + 1;
  const save = (tx) => m.Checkout.update({ stage }, { where: { key: c.key }, ...tx });
  const savedLater = name === 'payment' && bug('progress-saved-after-payment');
  const doneLater = name === 'stock' && bug('progress-saved-before-stock');
  const lock = !(name === 'points' && bug('unlocked-before-points'));
  c.total = await total();
  const ran = await db.transaction(async (transaction) => {
    const current = await m.Checkout.findByPk(c.key, { transaction, lock });
    if ((bug('progress-read-before-lock') ? loaded : current)?.stage >= stage) return false;
    if (!doneLater) await stages[name](c, { transaction });
    if (!savedLater) await save({ transaction });
    return true;
  });
  if (ran && savedLater) await save();
  if (ran && doneLater) await stages[name](c);
}

// Returns false if another request works on the key. The lock ends with its connection.
function withLock(key, work) {
  return locks.transaction(async (transaction) => {
    const sql = 'SELECT pg_try_advisory_xact_lock(hashtext($1)) AS mine';
    const { mine } = await locks.query(sql, { bind: [key], plain: true, transaction });
    if (mine) await work();
    return mine;
  });
}

async function shipIfPaid(key) {
  const [paid, shipped] = await Promise.all([m.Payment, m.Shipment].map((model) => model.count({ where: { key } })));
  if (paid && !shipped) await m.Shipment.create({ key });
}

async function checkout(c) {
  const { key } = c;
  const [loaded, cart] = await Promise.all([m.Checkout.findByPk(key), m.Cart.findByPk(c.cart), total()]);
  if (!cart) return [404, { error: 'no such cart' }];
  if (loaded?.stage !== names.length) {
    const locked = bug('unlocked-before-points') ? names.slice(0, -1) : names;
    const mine = await withLock(key, async () => {
      await m.Checkout.bulkCreate([{ key, stage: 0 }], { ignoreDuplicates: true });
      for (const name of locked) await runStage(name, c, loaded);
    });
    if (!mine) {
      if (bug('duplicate-repairs-shipment')) await shipIfPaid(key);
      return [409, { error: 'in progress' }];
    }
    for (const name of names.slice(locked.length)) await runStage(name, c, loaded);
  }
  const order = await m.Order.findOne({ where: { key } });
  return [201, { id: order.id, total: order.total }];
}

async function route(req) {
  if (req.url === '/healthz') return [200, {}];
  if (req.url === '/carts') return [201, await m.Cart.create({ state: 'open' })];
  const cart = /^\/carts\/(\d+)\/checkout$/.exec(req.url)?.[1];
  const key = req.headers['idempotency-key'];
  if (!cart || !key) return [400, { error: 'needs a cart and a key' }];
  try {
    return await checkout({ key, cart: Number(cart) });
  } catch (err) {
    if (bug('progress-deleted-on-error')) await m.Checkout.destroy({ where: { key } });
    throw err;
  }
}

const server = http.createServer(async (req, res) => {
  req.resume();
  const [status, body] = await route(req).catch((err) => [503, { error: err.message }]);
  res.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
});

console.log('loading plugins');
setTimeout(() => {
  setInterval(() => m.Job.findAll().catch((err) => console.error(err.message)), 250);
  server.listen(process.env.PORT, '127.0.0.1');
}, Number(process.env.START_DELAY_MS ?? 5000));
