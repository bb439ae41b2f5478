import type { IDataObject, IExecuteFunctions, INodeExecutionData } from 'n8n-workflow';

import { Client } from '../../shared/client';
import { download } from '../../shared/media';
import { Item } from './item';
import { fileTimeoutMs, send } from './message';
import { toTimestamp } from './time';

/** run performs the node's operation for one input item, and returns the output items. */
export async function run(context: IExecuteFunctions, index: number): Promise<INodeExecutionData[]> {
  const item = new Item(context, index);
  const client = await Client.open(context, item.optional('account'));
  const operation = `${item.required('resource')}.${item.required('operation')}`;
  if (operation === 'message.download') {
    const file = await download(context, client, item.required('mediaUrl').trim(), { timeoutMs: fileTimeoutMs });
    const input = context.getInputData()[index];
    return [{ json: input.json, binary: { ...input.binary, [item.required('binaryProperty')]: file } }];
  }
  return [await call(client, item, operation)].flat().map((json) => ({ json }));
}

async function call(client: Client, item: Item, operation: string): Promise<IDataObject | IDataObject[]> {
  switch (operation) {
    case 'message.send':
      return await send(client, item, '/send', { to: item.required('to') });
    case 'message.reply':
      return await send(client, item, '/send', { to: item.required('chat'), reply_to: item.required('messageId') });
    case 'message.schedule': {
      const sendAt = toTimestamp(item.value('sendAt'), item.context.getTimezone());
      if (!sendAt) throw item.invalid('Send At must be a date and a time, such as 2027-01-15T09:00:00');
      const tag = item.optional('options.tag') || undefined;
      return await send(client, item, '/outbox', { to: item.required('to'), send_at: sendAt, tag });
    }
    case 'message.react': {
      const path = `/messages/${item.segment('messageId')}/reaction`;
      const body = { chat: item.required('chat'), emoji: item.optional('emoji') };
      return await client.json({ method: 'POST', path, body, idempotencyKey: item.idempotencyKey({ path, ...body }) });
    }
    case 'message.getAll':
      return await client.list(`/chats/${item.segment('chat')}/messages`, 'messages', {}, limit(item));
    case 'chat.getAll': {
      const q = item.optional('filters.q') || undefined;
      const query = { q, unread: item.flag('filters.unread'), needs_person: item.flag('filters.needsPerson') };
      return await client.list('/chats', 'chats', query, limit(item));
    }
    case 'chat.markRead':
      return await client.json({ method: 'POST', path: `/chats/${item.segment('chat')}/read`, body: {} });
    case 'chat.typing': {
      const seconds = item.value('seconds') ? item.number('seconds') : undefined;
      const body = { state: item.required('state'), seconds, unless_bot_paused: item.flag('unlessBotPaused') };
      const acceptCodes = ['BOT_PAUSED', 'RECIPIENT_OPTED_OUT'];
      return await client.json({ method: 'POST', path: `/chats/${item.segment('chat')}/typing`, body, acceptCodes });
    }
    case 'chat.pauseBot': {
      const body = { minutes: item.number('minutes'), needs_person: item.flag('needsPerson') };
      return await client.json({ method: 'PUT', path: `/chats/${item.segment('chat')}/bot-pause`, body });
    }
    case 'chat.resumeBot':
      return await client.json({ method: 'DELETE', path: `/chats/${item.segment('chat')}/bot-pause` });
    case 'contact.check':
      return await client.json({ method: 'GET', path: `/contacts/${item.segment('number')}` });
    case 'group.getAll':
      return await client.list('/groups', 'groups', {}, limit(item));
    case 'account.getStatus':
      return await client.json({ method: 'GET', path: '/session' });
    default:
      throw item.invalid(`Unknown operation "${operation}"`);
  }
}

function limit(item: Item): number {
  return item.value('returnAll') === true ? Infinity : item.number('limit');
}
