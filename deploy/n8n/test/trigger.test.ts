/* eslint-disable @n8n/community-nodes/no-restricted-imports -- Tests aren't part of the package. */
import assert from 'node:assert/strict';
import { createHmac, randomUUID } from 'node:crypto';
import { test } from 'node:test';

import type { IDataObject } from 'n8n-workflow';

import { SessionManagerTrigger } from '../nodes/SessionManagerTrigger/SessionManagerTrigger.node';
import { Fake } from './fake';

const trigger = new SessionManagerTrigger();
const hooks = trigger.webhookMethods.default;
const media = { url: '/messages/ID/media' };

function webhook(key: string) {
  return { status: 200, body: { id: 'wh_1', secret: 'whsec_' + Buffer.from(key).toString('base64') } };
}

async function activate(options: IDataObject = {}): Promise<Fake> {
  const fake = new Fake();
  fake.parameters = { events: ['message'], options };
  fake.replies = [webhook('signing key')];
  await hooks.create.call(fake.context());
  fake.requests = [];
  return fake;
}

function event(payload: IDataObject = {}, type = 'message'): IDataObject {
  return { id: randomUUID(), event: type, timestamp: 'now', cliente_id: 52, sequence: 3, payload: { id: 'ID', ...payload } };
}

/** deliver posts an event, and returns the response's status and the workflow's item, if any. */
async function deliver(fake: Fake, body: IDataObject, key = 'signing key', ageSeconds = 0) {
  const rawBody = Buffer.from(JSON.stringify(body, null, 1));
  const timestamp = String(Math.floor(Date.now() / 1000) - ageSeconds);
  const signature = createHmac('sha256', key).update(`${String(body.id)}.${timestamp}.${rawBody.toString()}`).digest('base64');
  const headers = { 'webhook-id': body.id, 'webhook-timestamp': timestamp, 'webhook-signature': `v1,other v1,${signature}` };
  let status = 200;
  const response = { status: (code: number) => ({ end: () => (status = code) }) };
  const context = fake.context({ getRequestObject: () => ({ rawBody, headers }), getResponseObject: () => response });
  const { workflowData } = await trigger.webhook.call(context);
  return { status, item: workflowData?.[0][0] };
}

test('a signed event becomes a flat item', async () => {
  const body = event({ text: 'Hello' });
  const { item } = await deliver(await activate(), body);
  const envelope = { timestamp: 'now', event: 'message', event_id: body.id, account: 52, sequence: 3 };
  assert.deepEqual(item?.json, { id: 'ID', text: 'Hello', ...envelope });
});

test('a wrong or old signature is rejected, and does not use up the event ID', async () => {
  const fake = await activate();
  const body = event();
  assert.deepEqual(await deliver(fake, body, 'another key'), { status: 401, item: undefined });
  assert.deepEqual(await deliver(fake, body, 'signing key', 600), { status: 401, item: undefined });
  assert.equal((await deliver(new Fake(), body)).status, 401);
  assert.ok((await deliver(fake, body)).item);
});

test('concurrent and later redeliveries start the workflow once', async () => {
  const fake = await activate({ downloadFile: true });
  fake.replies = [{ status: 200, body: 'file' }, { status: 200, body: 'file' }];
  const body = event({ media });
  const results = [...(await Promise.all([deliver(fake, body), deliver(fake, body)])), await deliver(fake, body)];
  assert.deepEqual(results.map(({ status }) => status), [200, 200, 200]);
  assert.deepEqual(results.flatMap(({ item }) => item?.binary?.data.data ?? []), ['file']);
  assert.equal(fake.requests[0].headers?.['X-Cliente-Id'], '52');
});

test('a failed download still delivers the message', async () => {
  const fake = await activate({ downloadFile: true });
  fake.replies = [{ status: 410, body: { code: 'MEDIA_GONE', message: 'deleted' } }];
  assert.equal((await deliver(fake, event({ media }))).item?.json.download_error, 'MEDIA_GONE: deleted');
});

test("tests, imported history and the workflow's own actions start nothing", async () => {
  const fake = await activate();
  const skipped = [
    event({}, 'webhook.test'),
    event({ history: true }),
    event({ from_me: true, source: 'api' }, 'message.sent'),
    event({ from_me: true }, 'message.reaction'),
  ];
  for (const body of skipped) assert.deepEqual(await deliver(fake, body), { status: 200, item: undefined });
  assert.ok((await deliver(fake, event({ from_me: true, source: 'phone' }, 'message.sent'))).item);
  assert.ok((await deliver(await activate({ includeOwn: true }), skipped[2])).item);
});

test('the secret is stored encrypted, and is renewed once when the API key changes', async () => {
  const fake = await activate();
  assert.ok(!JSON.stringify(fake.staticData).includes(webhook('signing key').body.secret));
  fake.credentials.apiKey = 'second-key';
  fake.replies = [webhook('new signing key')];
  const results = await Promise.all([deliver(fake, event()), deliver(fake, event())]);
  assert.deepEqual(results.map(({ status }) => status), [503, 503]);
  assert.deepEqual(fake.calls(), ['POST /webhooks/wh_1/rotate-secret']);
  assert.ok((await deliver(fake, event(), 'new signing key')).item);
});

test('activation adopts a webhook whose secret is lost, and deactivation deletes only its own', async () => {
  const fake = new Fake();
  const webhooks = [{ id: 'wh_0', url: 'https://n8n.example/webhook-test/1/webhook' }, { id: 'wh_1', url: fake.webhookUrl }];
  const list = { status: 200, body: { webhooks } };
  fake.replies = [list, { status: 200 }, webhook('signing key'), list, { status: 404 }];
  assert.equal(await hooks.checkExists.call(fake.context()), true);
  assert.ok((await deliver(fake, event())).item);
  await hooks.delete.call(fake.context());
  const changes = fake.calls().filter((call) => !call.startsWith('GET'));
  assert.deepEqual(changes, ['PATCH /webhooks/wh_1', 'POST /webhooks/wh_1/rotate-secret', 'DELETE /webhooks/wh_1']);
  assert.deepEqual(fake.staticData, { webhooks: {} });
});

test("a burst becomes one item, with its last message's ID and all its files", async () => {
  const fake = await activate({ downloadFile: true, quietSeconds: 3 });
  fake.replies = [{ status: 200, body: 'first' }, { status: 200, body: 'second' }];
  const payload = { text: 'Hi', messages: [{ id: 'A', media }, { id: 'B', media }, { id: 'C', media: null }] };
  const { item } = await deliver(fake, { ...event({}, 'message.burst'), payload });
  assert.equal(item?.json.id, 'C');
  assert.deepEqual([item?.binary?.data.data, item?.binary?.data_1.data], ['first', 'second']);
});
