import type { IDataObject, IExecuteFunctions, IHookFunctions, IHttpRequestOptions, IWebhookFunctions } from 'n8n-workflow';

export interface Reply {
  status: number;
  body?: IDataObject | string;
  headers?: IDataObject;
}

/** Fake stands in for n8n and the server. It records the node's requests, and responds with the queued replies in order. */
export class Fake {
  credentials = { url: 'https://gateway.example/base/', apiKey: 'first-key', account: '51' };
  parameters: Record<string, unknown> = {};
  staticData: IDataObject = {};
  mode = 'webhook';
  webhookUrl = 'https://n8n.example/webhook/1/webhook';
  executionId = '1';
  runIndex = 0;
  items = 1;
  replies: Array<Reply | Error> = [];
  requests: IHttpRequestOptions[] = [];

  /** calls returns the method and path of each request. */
  calls(): string[] {
    return this.requests.map(({ method, url }) => `${method} ${url.replace('https://gateway.example/base', '')}`);
  }

  context(overrides: object = {}): IExecuteFunctions & IHookFunctions & IWebhookFunctions {
    const context: unknown = {
      continueOnFail: () => false,
      getCredentials: async () => this.credentials,
      getExecutionId: () => this.executionId,
      getInputData: () => Array.from({ length: this.items }, () => ({ json: {} })),
      getInstanceId: () => 'instance',
      getMode: () => this.mode,
      getNode: () => ({ id: 'node', name: 'Node', type: 'sessionManager', parameters: {} }),
      getNodeParameter: (name: string, ...rest: unknown[]) => (name in this.parameters ? this.parameters[name] : rest.at(-1)),
      getNodeWebhookUrl: () => this.webhookUrl,
      getWorkflow: () => ({ id: 'workflow' }),
      getWorkflowDataProxy: () => ({ $thisRunIndex: this.runIndex }),
      getWorkflowStaticData: () => this.staticData,
      helpers: {
        httpRequestWithAuthentication: async (_credential: string, request: IHttpRequestOptions) => this.respond(request),
        prepareBinaryData: async (data: Buffer, fileName: string, mimeType: string) => ({ data: data.toString(), fileName, mimeType }),
      },
      ...overrides,
    };
    return context as IExecuteFunctions & IHookFunctions & IWebhookFunctions;
  }

  private respond(request: IHttpRequestOptions): object {
    this.requests.push(request);
    const reply: Reply | Error = this.replies.shift() ?? { status: 400, body: { code: 'UNEXPECTED', message: 'no reply is queued' } };
    if (reply instanceof Error) throw reply;
    const { status, body = {}, headers = {} } = reply;
    return { statusCode: status, headers, body: Buffer.from(typeof body === 'string' ? body : JSON.stringify(body)) };
  }
}
