/* eslint-disable @n8n/community-nodes/no-restricted-imports -- Tests aren't part of the package. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { SessionManager } from '../nodes/SessionManager/SessionManager.node';
import { toTimestamp } from '../nodes/SessionManager/time';
import { Fake } from './fake';

const sent = { status: 200, body: { message_id: 'ID' } };

function action(parameters: Record<string, unknown> = {}): Fake {
  const fake = new Fake();
  fake.parameters = { resource: 'message', operation: 'send', to: 5491100000001, messageType: 'text', text: 'Say "hi"', ...parameters };
  return fake;
}

async function execute(fake: Fake) {
  return (await new SessionManager().execute.call(fake.context()))[0];
}

function keys(fake: Fake): Set<unknown> {
  return new Set(fake.requests.map((request) => request.headers?.['Idempotency-Key']));
}

test('a send is retried under one key after unknown outcomes and temporary errors', async () => {
  const fake = action();
  fake.replies = [new Error('socket hang up'), { status: 502, body: '<html>' }, { status: 424, body: { retryable: true } }, sent];
  assert.deepEqual((await execute(fake))[0].json, sent.body);
  assert.equal(fake.requests.length, 4);
  assert.equal(keys(fake).size, 1);
  assert.deepEqual(JSON.parse(String(fake.requests[3].body)), { to: '5491100000001', type: 'text', message: 'Say "hi"' });
});

test('a rejection and a long Retry-After are not retried', async () => {
  for (const reply of [{ status: 404 }, { status: 429, headers: { 'retry-after': '3600' } }]) {
    const fake = action();
    fake.replies = [{ ...reply, body: { code: 'CODE', message: 'reason' } }];
    await assert.rejects(execute(fake), { message: 'CODE: reason' });
    assert.equal(fake.requests.length, 1);
  }
});

test('the key differs by item, run and execution, but not when n8n retries the node', async () => {
  const fake = action();
  fake.items = 2;
  fake.replies = Array.from({ length: 8 }, () => sent);
  await execute(fake);
  await execute(fake);
  assert.equal(keys(fake).size, 2);
  fake.runIndex = 1;
  await execute(fake);
  fake.executionId = '2';
  await execute(fake);
  assert.equal(keys(fake).size, 6);
});

test('bad parameters are rejected before any request', async () => {
  const cases = [
    { to: undefined },
    { text: { a: 1 } },
    { account: 'shop' },
    { 'options.idempotencyKey': 'two words' },
    { operation: 'react', chat: '1', messageId: '..' },
    { operation: 'download', mediaUrl: '/keys' },
    { operation: 'download', mediaUrl: '/messages/%2E./media' },
  ];
  for (const parameters of cases) {
    const fake = action(parameters);
    await assert.rejects(execute(fake));
    assert.deepEqual(fake.calls(), [], JSON.stringify(parameters));
  }
});

test("a download goes to the credential's server, whichever host the URL names", async () => {
  const fake = action({ operation: 'download', mediaUrl: 'https://other.example/x/messages/ID/media?sender=1', binaryProperty: 'data' });
  const headers = { 'content-type': 'application/pdf', 'content-disposition': "attachment; filename*=utf-8''a%C3%B1o.pdf" };
  fake.replies = [{ status: 200, body: '%PDF', headers }];
  assert.deepEqual((await execute(fake))[0].binary, { data: { data: '%PDF', fileName: 'año.pdf', mimeType: 'application/pdf' } });
  assert.deepEqual(fake.calls(), ['GET /messages/ID/media?sender=1']);
});

test('a list continues after an empty page and stops at the limit', async () => {
  const fake = action({ resource: 'group', operation: 'getAll', limit: 2 });
  fake.replies = [[{ id: 1 }], [], [{ id: 2 }]].map((groups, page) => ({ status: 200, body: { groups, next_cursor: `after${page}` } }));
  assert.equal((await execute(fake)).length, 2);
  assert.deepEqual(fake.requests[2].qs, { cursor: 'after1', limit: 1 });
});

test("a time without an offset is in the workflow's time zone", () => {
  const cases: Array<[unknown, string | undefined]> = [
    ['2027-01-15T09:00:00', '2027-01-15T08:00:00.000Z'],
    ['2027-07-15 09:00', '2027-07-15T07:00:00.000Z'],
    ['2027-03-28T02:30:00', '2027-03-28T01:30:00.000Z'],
    ['2027-10-31T02:30:00', '2027-10-31T00:30:00.000Z'],
    ['2027-01-15T09:00:00-03:00', '2027-01-15T12:00:00.000Z'],
    [new Date(0), '1970-01-01T00:00:00.000Z'],
    ['2027-02-30T09:00:00', undefined],
    ['tomorrow', undefined],
    [null, undefined],
  ];
  for (const [value, want] of cases) assert.equal(toTimestamp(value, 'Europe/Madrid'), want, String(value));
});

test('a paused chat is a result, and other conflicts are failures', async () => {
  const fake = action({ 'options.markdown': true, 'options.unlessBotPaused': true });
  fake.replies = ['BOT_PAUSED', 'SESSION_STOPPED'].map((code) => ({ status: 409, body: { code, message: 'reason' } }));
  assert.equal((await execute(fake))[0].json.code, 'BOT_PAUSED');
  assert.match(String(fake.requests[0].body), /"markdown":true,"unless_bot_paused":true/);
  await assert.rejects(execute(fake), { message: 'SESSION_STOPPED: reason' });
});

test('a failed item keeps its fields when the workflow continues', async () => {
  const context = action().context({ continueOnFail: () => true, getInputData: () => [{ json: { order: 7 } }] });
  const [[item]] = await new SessionManager().execute.call(context);
  assert.deepEqual(item.json, { order: 7, error: 'UNEXPECTED: no reply is queued' });
});

test('a bot can check a chat, call for a person, and list the waiting chats', async () => {
  const typing = action({ resource: 'chat', operation: 'typing', chat: '1@lid', state: 'typing', unlessBotPaused: true });
  typing.replies = [{ status: 403, body: { code: 'RECIPIENT_OPTED_OUT', message: 'reason' } }];
  assert.equal((await execute(typing))[0].json.code, 'RECIPIENT_OPTED_OUT');
  assert.match(String(typing.requests[0].body), /"unless_bot_paused":true/);

  for (const parameters of [
    { operation: 'pauseBot', chat: '1@lid', minutes: 5, needsPerson: true },
    { operation: 'getAll', limit: 5, 'filters.needsPerson': true },
  ]) {
    const fake = action({ resource: 'chat', ...parameters });
    fake.replies = [{ status: 200, body: { chats: [], next_cursor: null } }];
    await execute(fake);
    assert.match(String(fake.requests[0].body ?? JSON.stringify(fake.requests[0])), /needs_person\W+true/);
  }
});
