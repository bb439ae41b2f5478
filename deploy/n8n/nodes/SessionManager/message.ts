import type { IDataObject } from 'n8n-workflow';

import type { Client } from '../../shared/client';
import type { Item } from './item';

/** The server takes up to 5 minutes to convert and upload a file. */
export const fileTimeoutMs = 330_000;

/** send posts the item's message to /send or /outbox. fields has the recipient and the operation's other fields. */
export async function send(client: Client, item: Item, path: string, fields: IDataObject): Promise<IDataObject> {
  const body: IDataObject = { ...fields, ...(await content(item)) };
  if (item.value('options.typingMs')) body.typing_ms = item.number('options.typingMs');
  if (item.value('options.markdown') === true) body.markdown = true;
  if (item.value('options.unlessBotPaused') === true) body.unless_bot_paused = true;
  const chosenKey = item.optional('options.idempotencyKey');
  if (!/^[!-~]{0,255}$/.test(chosenKey)) throw item.invalid('The idempotency key must be up to 255 ASCII characters, without spaces');
  const idempotencyKey = chosenKey || item.idempotencyKey(body);
  const timeoutMs = body.file ? fileTimeoutMs : undefined;
  return await client.json({ method: 'POST', path, body, idempotencyKey, timeoutMs, acceptCodes: ['BOT_PAUSED'] });
}

/** content returns the fields of the message itself. Undefined fields are left out of the JSON. */
async function content(item: Item): Promise<IDataObject> {
  const type = item.required('messageType');
  switch (type) {
    case 'text':
      return { type, message: item.required('text'), link_preview: item.value('options.linkPreview') === true || undefined };
    case 'file':
      return { type: item.required('fileType'), file: await file(item), caption: item.optional('caption') || undefined };
    case 'location':
      return {
        type,
        latitude: item.number('latitude'),
        longitude: item.number('longitude'),
        name: item.optional('placeName') || undefined,
        address: item.optional('address') || undefined,
      };
    case 'contact':
      return { type, contacts: [{ name: item.required('contactName'), phone: item.required('contactPhone') }] };
    case 'poll': {
      const options = [item.value('pollOptions')].flat(2).map((option) => String(option ?? ''));
      return { type, poll: { name: item.required('pollName'), options, multiple: item.value('pollMultiple') === true || undefined } };
    }
    default:
      throw item.invalid(`Unknown message type "${type}"`);
  }
}

async function file(item: Item): Promise<IDataObject> {
  const filename = item.optional('options.filename') || undefined;
  if (item.value('fileSource') === 'url') return { url: item.required('fileUrl').trim(), filename };

  const field = item.required('binaryProperty');
  const { helpers } = item.context;
  const { fileName, mimeType } = helpers.assertBinaryData(item.index, field);
  const data = await helpers.getBinaryDataBuffer(item.index, field);
  return { data: data.toString('base64'), filename: filename ?? fileName, mimetype: mimeType };
}
