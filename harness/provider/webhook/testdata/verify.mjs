// Reads a list of deliveries, and prints for each what its maker's verifier says: "accepted", or why not. It uses no network.
import { readFileSync } from 'node:fs';
import { verify } from '@octokit/webhooks-methods';
import { Paddle } from '@paddle/paddle-node-sdk';
import '@shopify/shopify-api/adapters/web-api';
import { shopifyApi, LogSeverity } from '@shopify/shopify-api';
import slack from '@slack/bolt/dist/receivers/verify-request.js';
import { Webhook } from 'standardwebhooks';
import Stripe from 'stripe';
import { Webhook as Svix } from 'svix';

const verifiers = {
  stripe: (secret, body, h) => Stripe.webhooks.constructEvent(body, h['stripe-signature'], secret),
  github: (secret, body, h) => verify(secret, body, h['x-hub-signature-256']),
  standard: (secret, body, h) => new Webhook(secret).verify(body, h),
  svix: (secret, body, h) => (new Svix(secret).verify(body, h), true), // it throws if it refuses
  paddle: (secret, body, h) => new Paddle('unused').webhooks.isSignatureValid(body, secret, h['paddle-signature']),
  slack: (signingSecret, body, h) => slack.isValidSlackRequest({
    signingSecret, body, headers: { ...h, 'x-slack-request-timestamp': Number(h['x-slack-request-timestamp']) },
  }),
  async shopify(apiSecretKey, rawBody, h) {
    const app = shopifyApi({
      apiKey: 'unused', apiSecretKey, hostName: 'localhost', apiVersion: '2026-01', isEmbeddedApp: false, logger: { level: LogSeverity.Error },
    });
    const headers = { ...h, 'x-shopify-topic': 'orders/paid', 'x-shopify-shop-domain': 'shop.test', 'x-shopify-api-version': '2026-01' };
    return (await app.webhooks.validate({ rawBody, rawRequest: new Request('http://localhost/', { method: 'POST', headers }) })).valid;
  },
};

const results = [];
for (const d of JSON.parse(readFileSync(0, 'utf8'))) {
  // The clock stands still, so that the speed of the machine does not matter.
  globalThis.Date = class extends Date {
    constructor(...at) { super(...(at.length ? at : [d.Now])); }
    static now() { return d.Now; }
  };
  const headers = Object.fromEntries(Object.entries(d.Headers).map(([name, values]) => [name.toLowerCase(), values[0]]));
  try {
    results.push((await verifiers[d.Sender](d.Secret, d.Body, headers)) ? 'accepted' : 'refused');
  } catch (e) {
    results.push(e.message);
  }
}
console.log(JSON.stringify(results));
