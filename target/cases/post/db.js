const { Pool } = require('pg');

const ignore = () => {};
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
module.exports = pool.on('error', ignore).on('connect', (client) => client.on('error', ignore));
