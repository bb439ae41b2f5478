import { NodeOperationError } from 'n8n-workflow';
import type { IBinaryData, IExecuteFunctions, IWebhookFunctions } from 'n8n-workflow';

import { segment } from './client';
import type { Client, Request } from './client';

/**
 * download returns a message's file. source is a media.url or a message ID. Only the end of a URL is used, so the request and its API key
 * always go to the credential's server.
 */
export async function download(
  context: IExecuteFunctions | IWebhookFunctions,
  client: Client,
  source: string,
  limits: Pick<Request, 'timeoutMs' | 'retryMs'>,
): Promise<IBinaryData> {
  const path = source.includes('/')
    ? /\/messages\/(?!(?:\.|%2e){1,2}\/)[^/\\?#\s]+\/media(?:\?[^#]*)?$/i.exec(source)?.[0]
    : `/messages/${segment(context, source)}/media`;
  if (!path) throw new NodeOperationError(context.getNode(), `"${source}" is neither the media.url of a message nor a message ID`);

  const { body, headers } = await client.request({ method: 'GET', path, ...limits });
  const mimeType = String(headers['content-type'] ?? 'application/octet-stream').split(';')[0];
  return await context.helpers.prepareBinaryData(body as Buffer, filename(String(headers['content-disposition'])), mimeType);
}

/** filename returns the name in a Content-Disposition header. */
function filename(disposition: string): string | undefined {
  const encoded = /;\s*filename\*=utf-8''([^;]+)/i.exec(disposition);
  if (encoded) return decodeURIComponent(encoded[1]);
  const plain = /;\s*filename=(?:"((?:[^"\\]|\\.)*)"|([^;]+))/i.exec(disposition);
  return plain?.[1]?.replace(/\\(.)/g, '$1') ?? plain?.[2];
}
