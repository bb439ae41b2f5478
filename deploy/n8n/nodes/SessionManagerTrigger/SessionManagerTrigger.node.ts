import { NodeConnectionTypes } from 'n8n-workflow';
import type {
  IDataObject,
  IHookFunctions,
  INodeExecutionData,
  INodeType,
  INodeTypeDescription,
  IWebhookFunctions,
  IWebhookResponseData,
} from 'n8n-workflow';

import { Client } from '../../shared/client';
import { download } from '../../shared/media';
import { eventTypes, flatten, isWanted, messagesOf, RecentEvents } from './events';
import type { Event, Options } from './events';
import { adopt, create, remove, renewSecrets, secrets } from './registration';
import { isSigned } from './signature';

/** A redelivery usually comes within a minute, so 20,000 events (a few megabytes) are enough for a busy n8n. */
const recent = new RecentEvents(20_000);

/** Two attempts that time out, and the retries between them, fit into the webhook's timeout of 60 seconds. */
const downloadLimits = { timeoutMs: 20_000, retryMs: 15_000 };

export class SessionManagerTrigger implements INodeType {
  description: INodeTypeDescription = {
    displayName: 'Session Manager Trigger',
    name: 'sessionManagerTrigger',
    icon: { light: 'file:../../icons/session-manager.svg', dark: 'file:../../icons/session-manager.dark.svg' },
    group: ['trigger'],
    version: 1,
    subtitle: '={{ $parameter["events"].join(", ") }}',
    description: 'Starts the workflow when a WhatsApp message or another event arrives',
    defaults: { name: 'Session Manager Trigger' },
    inputs: [],
    outputs: [NodeConnectionTypes.Main],
    credentials: [{ name: 'sessionManagerApi', required: true }],
    webhooks: [{ name: 'default', httpMethod: 'POST', responseMode: 'onReceived', path: 'webhook' }],
    properties: [
      { displayName: 'Events', name: 'events', type: 'multiOptions', required: true, default: ['message'], options: eventTypes },
      {
        displayName: 'Account',
        name: 'account',
        type: 'string',
        default: '',
        description: "The account's ID. Leave empty for the credential's default account or, without one, for all accounts.",
      },
      {
        displayName: 'Options',
        name: 'options',
        type: 'collection',
        placeholder: 'Add Option',
        default: {},
        options: [
          {
            displayName: 'Download File',
            name: 'downloadFile',
            type: 'boolean',
            default: false,
            description: "Whether to add a message's file to the item, in the binary field data",
          },
          {
            displayName: 'Ignore Groups',
            name: 'ignoreGroups',
            type: 'boolean',
            default: false,
            description: 'Whether to skip the events of group chats',
          },
          {
            displayName: 'Include Imported History',
            name: 'includeHistory',
            type: 'boolean',
            default: false,
            description: 'Whether to include the old messages that are imported when a phone is linked',
          },
          {
            displayName: 'Include Own Actions',
            name: 'includeOwn',
            type: 'boolean',
            default: false,
            description: "Whether to include messages sent through the API, and the account's reactions and edits. Replies can loop.",
          },
          {
            displayName: 'Join Messages: Maximum Time',
            name: 'maxSeconds',
            type: 'number',
            typeOptions: { minValue: 1, maxValue: 300 },
            default: 20,
            description: 'The seconds after which joined messages start the workflow even though the person keeps writing',
          },
          {
            displayName: 'Join Messages: Quiet Time',
            name: 'quietSeconds',
            type: 'number',
            typeOptions: { minValue: 1, maxValue: 300 },
            default: 3,
            description: "Start the workflow once for a person's messages, when they have written nothing for this many seconds",
          },
          {
            displayName: 'Skip Paused Chats',
            name: 'unlessBotPaused',
            type: 'boolean',
            default: false,
            description: 'Whether to skip the chats in which the bot is paused because a person has taken over',
          },
        ],
      },
    ],
  };

  webhookMethods = {
    default: {
      async checkExists(this: IHookFunctions): Promise<boolean> {
        return await adopt(this);
      },
      async create(this: IHookFunctions): Promise<boolean> {
        await create(this);
        return true;
      },
      async delete(this: IHookFunctions): Promise<boolean> {
        await remove(this);
        return true;
      },
    },
  };

  async webhook(this: IWebhookFunctions): Promise<IWebhookResponseData> {
    const request = this.getRequestObject();
    if (!request.rawBody) await request.readRawBody();
    if (!(await secrets(this)).some((secret) => isSigned(secret, request.headers, request.rawBody))) {
      // After a 503, the server repeats the event, now signed with the new secret.
      return respond(this, (await renewSecrets(this)) ? 503 : 401);
    }

    const event = JSON.parse(request.rawBody.toString()) as Event;
    const options = this.getNodeParameter('options', {}) as Options;
    const key = [this.getWorkflow().id, this.getNode().id, this.getMode(), event.id].join(' ');
    if (!isWanted(event, options) || recent.has(key)) return respond(this, 200);

    const item: INodeExecutionData = { json: flatten(event) };
    if (options.downloadFile) await attachFiles(this, event, item);
    // Claiming the event only now means that no redelivery is acknowledged while the first delivery could still be lost.
    return recent.claim(key) ? { workflowData: [[item]] } : respond(this, 200);
  }
}

/** respond ends the request without starting the workflow. */
function respond(context: IWebhookFunctions, status: number): IWebhookResponseData {
  context.getResponseObject().status(status).end();
  return { noWebhookResponse: true };
}

/** attachFiles adds the event's files to the item. A failure is reported in the item, because it must not cost the message. */
async function attachFiles(context: IWebhookFunctions, event: Event, item: INodeExecutionData): Promise<void> {
  const files = messagesOf(event).flatMap((message) => (message.media ? [message.media as IDataObject] : []));
  await Promise.all(
    files.map(async ({ url }, i) => {
      if (typeof url !== 'string') {
        item.json.download_error = "WhatsApp doesn't let linked devices download this file";
        return;
      }
      try {
        const file = await download(context, await Client.open(context, event.cliente_id), url, downloadLimits);
        item.binary = { ...item.binary, [i === 0 ? 'data' : `data_${i}`]: file };
      } catch (error) {
        item.json.download_error = (error as Error).message;
      }
    }),
  );
}
