require('dotenv').config({ quiet: true });

const { env } = process;
const faults = (env.FAULTS || '').split(',').map((name) => name.trim());

if (!env.DATABASE_URL) throw new Error('DATABASE_URL is not set');
if (env.NODE_ENV === 'production' && !env.WEBHOOK_SECRET) throw new Error('WEBHOOK_SECRET is not set');

module.exports = {
  databaseUrl: env.DATABASE_URL,
  port: Number(env.PORT || 3000),
  host: env.HOST || '127.0.0.1',
  webhookSecret: env.WEBHOOK_SECRET || 'whsec_local_development',
  fault: (name) => faults.includes('all') || faults.includes(name),
};
