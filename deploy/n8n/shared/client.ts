import { NodeApiError, NodeOperationError, sleep } from 'n8n-workflow';
import type {
  IDataObject,
  IExecuteFunctions,
  IHookFunctions,
  IHttpRequestMethods,
  IN8nHttpFullResponse,
  IWebhookFunctions,
  JsonObject,
} from 'n8n-workflow';

export type Context = IExecuteFunctions | IHookFunctions | IWebhookFunctions;

export interface Request {
  method: IHttpRequestMethods;
  path: string;
  query?: IDataObject;
  body?: IDataObject;
  idempotencyKey?: string;
  /** The time limit of one attempt. */
  timeoutMs?: number;
  /** How long to keep retrying after the first failure. With 0, the request is made once. */
  retryMs?: number;
  /** An error status that counts as success. */
  acceptStatus?: number;
  /** Error codes that are results rather than failures. */
  acceptCodes?: string[];
}

/** The server responds within 25 seconds, unless the request has a file. */
const defaultTimeoutMs = 30_000;

/** A minute covers a failover, including the time that a load balancer needs to notice it. */
const defaultRetryMs = 60_000;

const firstDelayMs = 250;
const maxDelayMs = 5_000;

/** Client calls the API for one account. It repeats failed requests, so every request must be safe to repeat or set retryMs to 0. */
export class Client {
  private constructor(
    readonly context: Context,
    private readonly url: string,
    readonly account: string,
  ) {}

  /** open returns a client for an account, or for the credential's default account if account is empty. */
  static async open(context: Context, account: unknown): Promise<Client> {
    const credentials = await context.getCredentials('sessionManagerApi');
    const url = String(credentials.url ?? '').trim().replace(/\/+$/, '');
    if (!/^https?:\/\/[^/?#\s]+[^?#\s]*$/i.test(url) || !URL.canParse(url)) {
      throw new NodeOperationError(context.getNode(), "The credential's URL must look like https://whatsapp.example.com");
    }
    const id = String(account ?? '').trim() || String(credentials.account ?? '').trim();
    if (!/^\d*$/.test(id)) {
      throw new NodeOperationError(context.getNode(), `The account must be a numeric ID such as 51, not "${id}"`);
    }
    return new Client(context, url, id);
  }

  /** json makes a request and returns the response's object, or {ok: true} if the response has no content. */
  async json(request: Request): Promise<IDataObject> {
    const response = await this.request(request);
    if (response.statusCode === 204) return { ok: true };
    const body = parseObject(response.body);
    if (!body) throw new NodeOperationError(this.context.getNode(), "The response isn't JSON. Check the credential's URL.");
    return body;
  }

  /** list returns up to limit entries of a paginated list. A page can be empty even though more follow. */
  async list(path: string, field: string, query: IDataObject = {}, limit = Infinity): Promise<IDataObject[]> {
    const entries: IDataObject[] = [];
    let cursor: IDataObject[string];
    do {
      const position = cursor ? { cursor } : {};
      const page = await this.json({ method: 'GET', path, query: { ...query, ...position, limit: Math.min(limit - entries.length, 500) } });
      entries.push(...(page[field] as IDataObject[]));
      cursor = page.next_cursor;
    } while (cursor && entries.length < limit);
    return entries;
  }

  /** request returns a successful response. It retries temporary errors and unknown outcomes with exponential backoff. */
  async request(request: Request): Promise<IN8nHttpFullResponse> {
    let deadline: number | undefined;
    for (let backoff = firstDelayMs; ; backoff = Math.min(2 * backoff, maxDelayMs)) {
      const outcome = await this.attempt(request);
      if (!(outcome instanceof Error) && isAccepted(outcome, request)) return outcome;

      deadline ??= Date.now() + (request.retryMs ?? defaultRetryMs);
      const retryAfterMs = outcome instanceof Error ? 0 : 1000 * (Number(outcome.headers['retry-after']) || 0);
      const delay = Math.max(backoff, retryAfterMs);
      if (!isTemporary(outcome) || Date.now() + delay > deadline) throw this.failure(request, outcome);
      await sleep(delay);
      if ('getExecutionCancelSignal' in this.context && this.context.getExecutionCancelSignal()?.aborted) {
        throw this.failure(request, outcome);
      }
    }
  }

  /** attempt makes the request once. It returns an Error if no response arrives. */
  private async attempt(request: Request): Promise<IN8nHttpFullResponse | Error> {
    const headers: IDataObject = {};
    if (this.account) headers['X-Cliente-Id'] = this.account;
    if (request.idempotencyKey) headers['Idempotency-Key'] = request.idempotencyKey;
    if (request.body) headers['Content-Type'] = 'application/json';
    try {
      return await this.context.helpers.httpRequestWithAuthentication.call(this.context, 'sessionManagerApi', {
        method: request.method,
        url: this.url + request.path,
        qs: request.query,
        headers,
        // n8n would drop an empty object.
        body: request.body && Buffer.from(JSON.stringify(request.body)),
        encoding: 'arraybuffer',
        timeout: request.timeoutMs ?? defaultTimeoutMs,
        returnFullResponse: true,
        ignoreHttpStatusErrors: true,
        // A redirect would take the API key to another host.
        disableFollowRedirect: true,
      });
    } catch (error) {
      // The original error holds the request's headers, which must not be saved with the execution.
      return new Error((error as Error).message);
    }
  }

  private failure(request: Request, outcome: IN8nHttpFullResponse | Error): NodeApiError {
    const node = this.context.getNode();
    const advice = request.idempotencyKey
      ? `The message may have been sent. To repeat it safely, set the Idempotency Key option to ${request.idempotencyKey}`
      : undefined;
    if (outcome instanceof Error) {
      return new NodeApiError(node, {}, { message: `No response from session-manager: ${outcome.message}`, description: advice });
    }
    const status = outcome.statusCode;
    const body = parseObject(outcome.body) ?? {};
    const reason = typeof body.code === 'string' ? `${body.code}: ${String(body.message)}` : `The server responded with status ${status}`;
    return new NodeApiError(node, body as JsonObject, {
      message: reason,
      // An earlier attempt may have had an unknown outcome, even if the last one did nothing.
      description: (status >= 500 && advice) || `${request.method} ${request.path} returned ${status}`,
      httpCode: String(status),
    });
  }
}

function isAccepted({ statusCode, body }: IN8nHttpFullResponse, { acceptStatus, acceptCodes = [] }: Request): boolean {
  return statusCode < 300 || statusCode === acceptStatus || acceptCodes.some((code) => parseObject(body)?.code === code);
}

function isTemporary(outcome: IN8nHttpFullResponse | Error): boolean {
  if (outcome instanceof Error) return true;
  return [408, 429, 502, 503, 504].includes(outcome.statusCode) || parseObject(outcome.body)?.retryable === true;
}

function parseObject(body: unknown): IDataObject | undefined {
  try {
    const value: unknown = JSON.parse(String(body));
    return typeof value === 'object' && value !== null ? (value as IDataObject) : undefined;
  } catch {
    return undefined;
  }
}

/** segment escapes a value for a URL's path. Senders choose message IDs, and URL parsers resolve "." and ".." even when escaped. */
export function segment(context: Context, value: string): string {
  if (/^\.{0,2}$/.test(value)) throw new NodeOperationError(context.getNode(), `"${value}" isn't a valid ID`);
  return encodeURIComponent(value);
}
