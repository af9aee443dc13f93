// The tables of the shop. `node models.js` creates and fills them.
const { Sequelize, DataTypes: { INTEGER, TEXT } } = require('sequelize');

const connect = (max) =>
  new Sequelize(process.env.DATABASE_URL, { logging: false, pool: { max }, define: { timestamps: false } });
const db = connect(4);

const catalog = ['product', 'price', 'tax', 'promotion'].map((name) => db.define(name, { value: INTEGER }));
const models = {
  Setting: db.define('setting', { value: INTEGER }),
  Job: db.define('job', { name: TEXT }),
  Customer: db.define('customer', { balance: INTEGER, points: INTEGER }),
  Stock: db.define('stock', { pieces: INTEGER }),
  Cart: db.define('cart', { state: TEXT }),
  Checkout: db.define('checkout', { key: { type: TEXT, primaryKey: true }, stage: INTEGER }),
  Order: db.define('order', { key: TEXT, total: INTEGER }),
  Payment: db.define('payment', { key: TEXT, total: INTEGER }),
  Invoice: db.define('invoice', { key: TEXT, total: INTEGER }),
  Shipment: db.define('shipment', { key: TEXT }),
};
const items = [1, 2];

async function migrate() {
  await db.sync();
  for (const model of [...catalog, models.Setting]) await model.bulkCreate(items.map((id) => ({ id, value: 3 })));
  await models.Customer.create({ balance: 100000000, points: 0 });
  await models.Stock.create({ pieces: 100000000 });
  await db.close();
}

module.exports = { connect, db, catalog, items, ...models };
if (require.main === module) migrate();
