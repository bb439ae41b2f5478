openapi: "3.1.0"
info:
  title: session-manager
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    A self-hosted gateway that links WhatsApp accounts, and sends and receives their messages. Any node accepts any request.

    ### Send your first message

    1. [Link an account](#operations-linking-createLink). Choose its ID, such as `51`, and pass it as `X-Cliente-Id` in each request. Open
       the response's `url` on this node, and scan its QR code with WhatsApp. With `--emulator`, choose **Link an emulated phone** in the
       console instead.
    2. [Send a message](#operations-messages-send) with `POST /send` and `{"to": "5491100000001", "message": "Hello"}`. `to` is the
       recipient's number, with its country code.
    3. [Create a webhook](#operations-webhooks-createWebhook) to receive the replies, or [list the chats](#operations-chats-listChats).

    <details><summary>Authentication, errors and other conventions</summary>

    **Authentication.** Send an API key as `Authorization: Bearer KEY` or `X-API-Key: KEY`. Each operation names the scope that it requires.

    **Accounts.** `X-Cliente-Id` selects the account. You choose its ID, an integer from 1 to 9007199254740991. Headers and fields call an
    account a *cliente*.

    **Errors.** Handle errors by their `code`. A 503 means that the request had no effect, so retry it after `Retry-After`. A 502 or 504
    means that the outcome is unknown, so retry a message with the same `Idempotency-Key`. Any route can reject a malformed, slow or
    oversized request with 400, 408, 413 or 431. An unknown path returns 404. An unsupported method returns 405, or 404 on legacy routes.
    A proxy's own 502, 503 or 504 has no JSON body, and its outcome is unknown too.

    **Compatibility.** Later releases add fields, error codes and event names. Ignore those that you don't know.

    **Generating a client.** Applications can leave out the tags `operator`, `probes`, `console`, `legacy` and `cloud-api`.

    **Spellings.** The schemas show the usual form of each value. Bodies, forms and queries also accept these:

    | Value | Other spellings |
    |---|---|
    | String | A whole number without a sign, such as `7` for `"7"` |
    | Integer, number | In quotes, with an exponent, or with a zero fraction: `"86400"`, `86400.0` |
    | Boolean | In quotes and in any case, or as `1`, `0`, `"t"` or `"f"` |
    | Empty object | `[]`, as PHP writes it, except in `link_preview` |
    | Time | Any time with an offset, such as `2027-01-05 09:00-0300`; Unix seconds or milliseconds since 2001-09-09 |
    | Phone number | With spaces, hyphens, periods or parentheses; with `+` or `00` in front; with a spreadsheet's `.0` at the end |
    | Time of day, day, zone | `9:00`, `09:00:00`; `Monday`; `america/sao_paulo` |
    | `state`, `owner` or `types` in a query | Several values, repeated or separated by commas; a state in any case, and `cancelled` |

    Text must be UTF-8. Anything that would need a guess gets a 400 that names the field, such as a time without an offset.
    An operation that takes no body and affects many items, such as clearing a chat, rejects empty or unknown fields, and a final slash
    where an ID could follow. A JSON body can have 20,000 values and 32 levels of nesting.

    </details>
servers: [{url: /}]
security: [{bearer: []}, {key: []}]
tags:
  - {name: accounts, description: "List, start, stop, configure and delete accounts."}
  - {name: linking, description: "Link an account to a phone with a QR code, a pairing code or a passkey."}
  - {name: messages, description: "Send, edit, delete, forward and pin messages, vote in polls, and download files."}
  - {name: outbox, description: "Queue and schedule messages, which the account then sends at a steady pace."}
  - {name: chats, description: "Read stored chats, and manage read receipts, typing, presence and calls."}
  - {name: labels, description: Manage labels and attach them to chats.}
  - {name: groups, description: "Manage groups, their members and their invite links."}
  - {name: channels, description: "Create, find and follow channels, and read their posts."}
  - {name: contacts, description: "Look up phone numbers, profiles and LIDs, block people, and manage the opt-out list."}
  - {name: profile, description: "Manage the account's own name, About text, picture and privacy settings."}
  - {name: statuses, description: "Post and delete statuses, which WhatsApp shows to contacts for 24 hours."}
  - {name: events, description: Receive events as a stream.}
  - {name: webhooks, description: Receive events as signed HTTP requests.}
  - {name: mcp, description: "Connect an AI assistant over the Model Context Protocol. Use an MCP client, not a generated one."}
  - {name: authentication, description: Inspect your API key.}
  - {name: operator, description: Manage API keys and the cluster. Applications don't need these routes.}
  - {name: probes, description: Health checks for load balancers. They need no API key.}
  - {name: console, description: The web console and this reference. Applications don't need these routes.}
  - {name: legacy, description: Routes that existing central-hub installations rely on. Don't use them in new code.}
  - name: cloud-api
    description: >-
      A subset of Meta's WhatsApp Cloud API, for software that was written for it. Paths also accept a version prefix such as `/v22.0`.
paths:
  /sessions:
    get:
      operationId: listSessions
      tags: [accounts]
      summary: List accounts
      description: |-
        Returns accounts in order of ID. An account that was never linked appears after the second request for its QR code. The key must
        cover all accounts.

        Required scope: `read`.
      parameters:
        - name: state
          in: query
          description: Return only the accounts in this state.
          schema: {$ref: "#/components/schemas/AccountState"}
        - {name: owner, in: query, description: Return only the accounts that this node runs., schema: {type: string}}
        - name: invited
          in: query
          description: Return the IDs that are set up but were never linked instead, each with its `setup`.
          schema: {type: boolean, default: false}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/PageCursor"}
      responses:
        "200":
          description: A page of accounts.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AccountList"}
              example:
                sessions:
                  - cliente_id: 51
                    state: "READY"
                    phone: "5491100000051"
                    lid: "328013404697567@lid"
                    name: "Acme"
                    label: "Support"
                    owner: "node1"
                    epoch: "1.39"
                    connected_at: "2026-12-26T11:51:19.265Z"
                    last_error: null
                    restriction: null
                    desired: "running"
                next_cursor: "51"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /usage:
    get:
      operationId: getUsage
      tags: [accounts]
      summary: Get usage
      description: |-
        Returns how many messages each account sent and received in a period of whole days in UTC. Without `X-Cliente-Id`, it covers all of
        the key's accounts. The response is streamed, and has no pages. Counts are kept for 400 days.

        Required scope: `read`.
      parameters:
        - name: since
          in: query
          description: The first day. By default, the first day of the month in which the period ends.
          schema: {type: string, format: date}
        - name: until
          in: query
          description: The first day after the period. By default, tomorrow. It gets 400 unless it is after `since`.
          schema: {type: string, format: date}
        - {name: by, in: query, description: Return a row for each day., schema: {$ref: "#/components/schemas/UsageGrouping"}}
        - name: clientes
          in: query
          description: Return only these accounts, separated by commas. An ID that the request doesn't cover gets 400.
          schema: {type: string, pattern: "^[1-9][0-9]*(,[1-9][0-9]*)*$"}
        - {name: format, in: query, description: The format of the response., schema: {$ref: "#/components/schemas/OutboxFormat"}}
        - name: separator
          in: query
          description: What separates the cells of the file. It gets 400 without `format=csv`.
          schema: {$ref: "#/components/schemas/OutboxSeparator"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: The usage.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/UsageReport"}
              example:
                usage: [{cliente_id: 51, sent: 1204, sent_from_phone: 87, received: 1530, deleted_at: null, transcribed_seconds: 340}]
                counted_until: "2026-01-15T09:30:00.000Z"
            text/csv: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /search:
    get:
      operationId: searchAccounts
      tags: [messages]
      summary: Find a number or a message
      description: |-
        Returns the accounts that have a chat, outbox items, rejected sends or an opt-out for a person, or a message with an ID. Without
        `X-Cliente-Id`, it covers all of the key's accounts. Only a key for all accounts covers suspended ones.

        Required scope: `read`.
      parameters:
        - name: q
          in: query
          required: true
          description: |-
            A whole phone number in any common format, a LID, a JID, or the ID of a message or an outbox item. A number without `+` is also
            read as a national number in the country of each account.
          schema: {type: string, minLength: 1, maxLength: 200, pattern: '^[^\x00-\x1f\x7f-\x9f]*[!-~][^\x00-\x1f\x7f-\x9f]*$'}
          example: "5491100000001"
        - name: limit
          in: query
          description: The maximum number of results.
          schema: {type: integer, minimum: 1, maximum: 500, default: 50}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: The results, in the order of their accounts.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FindingList"}
              example:
                results:
                  - cliente_id: 51
                    label: Support
                    account_phone: "5491100000051"
                    chat: 5491100000001@s.whatsapp.net
                    message_id: null
                    found_in: [chats, rejected_sends]
                has_more: false
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /overview:
    get:
      operationId: getOverview
      tags: [accounts]
      summary: Get an overview
      description: |-
        Returns the number of accounts in each state, the messages of the last 24 hours, and the problems that need attention. Without
        `X-Cliente-Id`, it covers all of the key's accounts.

        `sent` includes edits and reactions, and counts an album once. `failed` includes expired outbox items. `received` leaves out
        reactions, edits and imported history.

        Required scope: `read`.
      parameters:
        - name: limit
          in: query
          description: The maximum number of items for each kind of problem.
          schema: {type: integer, minimum: 1, maximum: 500, default: 50}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: The overview.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Overview"}
              example:
                as_of: "2026-01-15T09:30:00.000Z"
                accounts: {total: 3, states: {READY: 2, QR_REQUIRED: 1}}
                messages:
                  - {hour: "2026-01-15T08:00:00.000Z", sent: 42, failed: 1, received: 57}
                  - {hour: "2026-01-15T09:00:00.000Z", sent: 18, failed: 0, received: 23}
                attention:
                  unlinked_accounts:
                    total: 1
                    items: [{cliente_id: 54, label: "Support", reason: null, since: "2026-01-15T07:12:00.000Z"}]
                  restricted_accounts: {total: 0, items: []}
                  offline_accounts: {total: 0, items: []}
                  offline_phones: {total: 0, items: []}
                  incomplete_gaps: {total: 0, items: []}
                  suspended_accounts: {total: 0, items: []}
                  full_accounts: {total: 0, items: []}
                  outboxes_without_key: {total: 0, items: []}
                  bridges_without_key: {total: 0, items: []}
                  stuck_outboxes: {total: 0, items: []}
                  paused_outboxes: {total: 0, items: []}
                  expiring_batches: {total: 0, items: []}
                  waiting_chats: {total: 0, items: []}
                  failed_messages: {total: 1, items: [{cliente_id: 51, label: "Shop", failed: 1, last_error_code: "OUTBOX_EXPIRED"}]}
                  failing_webhooks: {total: 0, items: []}
                  missed_events: {total: 0, items: []}
                  missing_nodes: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session:
    get:
      operationId: getSession
      tags: [accounts]
      summary: Get an account
      description: |-
        Returns an account's state, linking progress, queue lengths and webhook health. This request doesn't start the account, and its data
        can be up to 0.25 seconds old.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The account.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AccountDetails"}
              example:
                cliente_id: 51
                state: "READY"
                phone: "5491100000051"
                lid: "328013404697567@lid"
                name: "Acme"
                label: "Support"
                owner: "node1"
                epoch: "1.39"
                connected_at: "2026-12-26T11:51:19.265Z"
                last_error: null
                restriction: null
                desired: "running"
                pairing: {"method": "qr", "stage": "none", "expires_at": null}
                queue: {"events": 0, "sends": 0}
                webhooks: {"disabled": 0, "dead": 0}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: deleteSession
      tags: [accounts]
      summary: Delete an account
      description: |-
        Logs the account out and deletes its stored data, except for the sequence number of its last event and its audit entries.

        API keys that name the account stay valid, and work for the next account with this ID. Revoke them before you give the ID to
        someone else.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "204":
          description: |-
            The account is deleted. The `X-Session-Error` header contains `LOGOUT_NOT_CONFIRMED` if WhatsApp didn't confirm the logout, and
            `ERASURE_PENDING` if data is still being erased. Repeat the request to check on that. It contains `KEYS_NOT_REVOKED` if API keys
            still name the account's ID.
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/start:
    post:
      operationId: startSession
      tags: [accounts]
      summary: Start an account
      description: |-
        Starts a stopped account. If the account doesn't exist, it is created and starts linking. A running account is left unchanged.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The updated account.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Account"}
              example:
                cliente_id: 51
                state: "READY"
                phone: "5491100000051"
                lid: "328013404697567@lid"
                name: "Acme"
                label: "Support"
                owner: "node1"
                epoch: "1.39"
                connected_at: "2026-12-26T11:51:30.192Z"
                last_error: null
                restriction: null
                desired: "running"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/stop:
    post:
      operationId: stopSession
      tags: [accounts]
      summary: Stop an account
      description: |-
        Disconnects the account until you start it again, even if nodes restart. WhatsApp holds incoming messages in the meantime, and
        unlinks the device at `linked_until`. This request is safe to repeat.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The updated account.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Account"}
              example:
                cliente_id: 51
                state: "NOT_INITIALIZED"
                phone: "5491100000051"
                lid: "328013404697567@lid"
                name: "Acme"
                label: "Support"
                owner: "node1"
                epoch: "1.39"
                connected_at: "2026-12-26T11:51:19.265Z"
                last_error: null
                restriction: null
                desired: "stopped"
                offline_since: "2026-12-26T11:51:30.136Z"
                linked_until: "2027-01-25T11:51:30.136Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/restart:
    post:
      operationId: restartSession
      tags: [accounts]
      summary: Restart an account
      description: |-
        Reconnects the account immediately, even if it is stopped, marked as banned or waiting to retry after an error. Has no effect while
        the account shows a QR code, or if it connected with its current settings in the last 10 seconds.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The updated account.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Account"}
              example:
                cliente_id: 51
                state: "READY"
                phone: "5491100000051"
                lid: "328013404697567@lid"
                name: "Acme"
                label: "Support"
                owner: "node1"
                epoch: "1.39"
                connected_at: "2026-12-26T11:51:19.265Z"
                last_error: null
                restriction: null
                desired: "running"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/logout:
    post:
      operationId: logoutSession
      tags: [accounts]
      summary: Log out an account
      description: |-
        Unlinks the device from WhatsApp and deletes its credentials. Webhooks and settings are kept, so you can link the account again.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The updated account.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Account"}
              example:
                cliente_id: 51
                state: "DISCONNECTED_LOGOUT"
                phone: null
                lid: null
                name: "Acme"
                label: "Support"
                owner: "node1"
                epoch: "1.39"
                connected_at: "2026-12-26T11:51:30.192Z"
                last_error: {"code": "LOGGED_OUT", "message": "the account was logged out by an order"}
                restriction: null
                desired: "running"
                last_phone: "5491100000051"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "502": {$ref: "#/components/responses/Unconfirmed"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/settings:
    get:
      operationId: getSettings
      tags: [accounts]
      summary: Get settings
      description: |-
        Returns an account's settings. The account doesn't have to exist yet.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The settings.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AccountSettings"}
              example:
                label: "Support"
                proxy: null
                device_name: null
                reject_calls: false
                reject_calls_text: ""
                mark_read: false
                send_pace_ms: 0
                history: "none"
                outbox_pace_ms: 3000
                sending_hours: null
                new_chats_per_day: null
                opt_out_keywords: []
                opt_in_keywords: []
                opt_out_reply: ""
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: changeSettings
      tags: [accounts]
      summary: Update settings
      description: |-
        Updates the settings that you pass. Pass `null` to restore a default. You can configure an account before you link it.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdateSettingsRequest"}
            example: {"label": "Support", "device_name": "Acme Support", "reject_calls": true}
      responses:
        "200":
          description: The updated settings.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AccountSettings"}
              example:
                label: "Support"
                proxy: null
                device_name: "Acme Support"
                reject_calls: true
                reject_calls_text: ""
                mark_read: false
                send_pace_ms: 0
                history: "none"
                outbox_pace_ms: 3000
                sending_hours: null
                new_chats_per_day: null
                opt_out_keywords: []
                opt_in_keywords: []
                opt_out_reply: ""
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/plan:
    get:
      operationId: getPlan
      tags: [accounts]
      summary: Get the plan
      description: |-
        Returns the limits that an operator has set for an account, and whether it is suspended. The account doesn't have to exist yet.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The plan.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PlanDetails"}
              example:
                suspended: false
                suspended_at: null
                retention_seconds: 86400
                storage_bytes: 500000000
                min_send_pace_ms: 2000
                max_new_chats_per_day: null
                losses: {"outbox_at": null, "events_at": "2026-12-27T11:51:30.192Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: changePlan
      tags: [accounts]
      summary: Update the plan, or suspend
      description: |-
        Updates the fields that you pass. Pass `null` to restore the node's default. The first plan prevents a rollback to release 1.0.

        Required scope: `operator`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdatePlanRequest"}
            example: {"retention_seconds": 86400, "storage_bytes": 500000000, "min_send_pace_ms": 2000}
      responses:
        "200":
          description: The updated plan.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PlanDetails"}
              example:
                suspended: false
                suspended_at: null
                retention_seconds: 86400
                storage_bytes: 500000000
                min_send_pace_ms: 2000
                max_new_chats_per_day: null
                losses: {"outbox_at": null, "events_at": "2026-12-27T11:51:30.192Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/outages:
    get:
      operationId: listOutages
      tags: [accounts]
      summary: List recent outages
      description: |-
        Returns the times in which the account wasn't connected, the latest first. They are derived from its latest 100 stored
        `session.status` events, so a reconnection within 10 seconds isn't listed. This request doesn't start the account.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The outages.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OutageList"}
              example:
                outages: [{from: "2026-12-26T11:45:38.147Z", to: "2026-12-26T11:51:19.265Z", state: "RECONNECTING", message: null}]
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/limits:
    get:
      operationId: getLimits
      tags: [accounts]
      summary: Get sending limits
      description: |-
        Returns what limits the account's messages: its pace, its use of `new_chats_per_day`, and WhatsApp's own quota and lock on new
        chats. The node asks WhatsApp at most once an hour, and only while the account is `READY`.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The limits.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendingLimits"}
              example:
                send_pace_ms: 0
                outbox_pace_ms: 3000
                new_chats: {allowed: 50, used: 12, next_at: null, paused_until: null}
                quota: {total: null, used: 0, status: "NONE", cycle_ends_at: null}
                lock: {active: false, type: null, until: null}
                checked_at: "2026-12-26T18:30:00.000Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /presence:
    post:
      operationId: showPresence
      tags: [chats]
      summary: Set the account's presence
      description: |-
        Shows the account as online or offline. The choice persists across reconnections, and the default is offline. While an account is
        online, its phone shows no notifications for new messages.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PresenceRequest"}, example: {state: online}}}
      responses:
        "204": {description: The presence is set.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}/presence:
    put:
      operationId: watchPresence
      tags: [chats]
      summary: Subscribe to a person's presence
      description: |-
        Produces `chat.presence` events when the person goes online or offline, if their privacy settings allow it. Events arrive only while
        the account itself is online. An account can have 500 subscriptions, which persist across reconnections.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
      responses:
        "204": {description: The account is subscribed.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: unwatchPresence
      tags: [chats]
      summary: Unsubscribe from a person's presence
      description: |-
        Removes the person from the account's presence subscriptions.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
      responses:
        "204": {description: The account is unsubscribed.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /qr-code:
    get:
      operationId: getQRCode
      tags: [legacy]
      summary: Get a QR code (legacy)
      description: |-
        Returns the QR code for linking, as JSON or, in a browser, as a page. Errors have a legacy shape. Use `GET /session/qr` in new code.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/QRFormat"}
      responses:
        "200":
          description: The QR code, in the requested format.
          content:
            application/json: {schema: {$ref: "#/components/schemas/LegacyQRCode"}}
            image/png: {schema: {type: string, format: binary}}
            text/plain: {schema: {type: string}}
            text/html: {schema: {type: string}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/LegacyNotFound"}
        "409": {$ref: "#/components/responses/LegacyConflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /qr:
    get:
      operationId: getQR
      tags: [legacy]
      summary: Get a QR code and state (legacy)
      description: |-
        Returns the QR code, the account's state and the seconds until the code expires. Errors have a legacy shape. Use `GET /session/qr`
        in new code.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/QRFormat"}
      responses:
        "200":
          description: The QR code, in the requested format.
          content:
            application/json: {schema: {$ref: "#/components/schemas/LegacyQRWithState"}}
            image/png: {schema: {type: string, format: binary}}
            text/plain: {schema: {type: string}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/LegacyNotFound"}
        "409": {$ref: "#/components/responses/LegacyConflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/qr:
    get:
      operationId: getSessionQR
      tags: [linking]
      summary: Get a QR code
      description: |-
        Returns the QR code to scan in WhatsApp under **Settings > Linked devices**, and creates the account if necessary. Request a new
        code when this one expires. Retry after 404 `QR_NOT_AVAILABLE`; 409 `QR_NOT_REQUIRED` means that the account is already linked.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/QRFormat"}
      responses:
        "200":
          description: The QR code, in the requested format.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/QRCode"}
              example: {"qr": "data:image/png;base64,iVBORw0KGgo…", "expires_at": "2026-12-26T11:52:18.000Z"}
            image/png: {schema: {type: string, format: binary}}
            text/plain: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /session/link:
    post:
      operationId: createLink
      tags: [linking]
      summary: Create a link to the hosted linking page
      description: |-
        Returns the URL of a page on which the phone's owner links this account, by QR code or pairing code, without an API key. The URL
        allows nothing else. It stops working when it expires, when the account is linked or deleted, and when the API key that created it
        is revoked. An account keeps its 20 newest URLs.

        The account doesn't have to exist yet. An account that is linked, stopped or banned gets 409.

        A retry with the same `Idempotency-Key` and API key returns the same URL while that URL works.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/CreateLinkRequest"}, example: {expires_in_seconds: 86400}}}
      responses:
        "201":
          description: The URL. Treat it as a secret.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/HostedLink"}
              example: {"url": "https://wa.example/link#lnk_mfrggzdfmztwq2lknnwg23tpobyxe43u", "expires_at": "2026-12-27T11:51:23.189Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: revokeLinks
      tags: [linking]
      summary: Revoke the links to the linking page
      description: |-
        Revokes all URLs that `POST /session/link` has returned for this account. It doesn't unlink a phone.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "204": {description: No URL of the account works any more., headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /pairing-code:
    post:
      operationId: makePairingCode
      tags: [linking]
      summary: Create a pairing code
      description: |-
        Returns a code that the phone's owner can type into WhatsApp instead of scanning a QR code. A new pairing code invalidates the
        previous one. The QR code stays valid.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PairingCodeRequest"}, example: {phone: "5491100000052"}}}
      responses:
        "200":
          description: The pairing code.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PairingCode"}
              example: {"code": "DPDT-KF44", "expires_at": "2026-12-26T11:54:23.189Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /passkey:
    get:
      operationId: getPasskey
      tags: [linking]
      summary: Get the passkey step
      description: |-
        WhatsApp asks some accounts for a passkey during linking. If `stage` is `challenge`, have the phone's owner sign `request` on
        web.whatsapp.com with `navigator.credentials.get`. Each step must be completed within 5 minutes.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The current step.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PasskeyStatus"}
              example: {"stage": "none", "request": null, "code": null, "expires_at": null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: answerPasskey
      tags: [linking]
      summary: Submit a passkey credential
      description: |-
        Submits the signed challenge. This links the account, unless the response's `stage` is `confirm`.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PasskeyCredential"}
            example:
              id: "Y3JlZGVudGlhbA"
              rawId: "Y3JlZGVudGlhbA"
              type: "public-key"
              response:
                clientDataJSON: "eyJ0eXBlIjoid2ViYXV0aG4uZ2V0In0"
                authenticatorData: "YXV0aGVudGljYXRvcg"
                signature: "c2lnbmF0dXJl"
      responses:
        "200":
          description: The next step.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PasskeyStatus"}
              example: {"stage": "none", "request": null, "code": null, "expires_at": null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /passkey/confirm:
    post:
      operationId: confirmPasskey
      tags: [linking]
      summary: Confirm a passkey code
      description: |-
        Confirms that the phone shows the same `code` as `GET /passkey`, and completes linking.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The next step.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PasskeyStatus"}
              example: {"stage": "none", "request": null, "code": null, "expires_at": null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /send:
    post:
      operationId: send
      tags: [messages]
      summary: Send a message
      description: |-
        Sends a text, file, album, location, contact card or poll, and responds once WhatsApp has accepted it. To upload files, use
        `multipart/form-data`. Set `Idempotency-Key` so that a retry can't send the message twice. To send later, or to many people, use
        `POST /outbox`.

        A node with ffmpeg converts files that phones can't play. Without ffmpeg, such files get 415. GPS positions and other private
        metadata are removed from photos and videos. Documents are never changed.

        A channel's owner and admins can post texts and files to it. Posts support neither replies, mentions nor most other options.

        An album that is interrupted gets 504. Repeat the request with the same `Idempotency-Key` to send the remaining items.

        Messages that wait for the account's pace leave in order of arrival, and ahead of the outbox. The outbox gets one turn after three
        or more direct sends in a row.

        If a send gets 429 because an outbox item took its turn, the outbox leaves the next turn free for 5 seconds for the retry.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/CountryQuery"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - name: Prefer
          in: header
          description: "`wait=SECONDS` lets a message wait for its turn under `send_pace_ms` instead of failing with 429."
          schema: {type: string}
          example: wait=10
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SendRequest"}
            examples:
              text: {summary: Text, value: {to: "5491100000001", message: Your order is ready.}}
              link:
                summary: Text with a link preview
                value: {to: "5491100000001", message: "Track your order at https://app.example/orders/7", link_preview: true}
              file:
                summary: File from a URL
                value:
                  to: "5491100000001"
                  type: "document"
                  file: {"url": "https://app.example/invoice.pdf"}
                  caption: "Your invoice"
              album:
                summary: Album
                value:
                  to: "5491100000001"
                  type: "album"
                  items:
                    - {type: image, file: {url: "https://app.example/kitchen.jpg"}, caption: The kitchen}
                    - {type: video, file: {url: "https://app.example/tour.mp4"}}
              location:
                summary: Location
                value: {"to": "5491100000001", "type": "location", "latitude": -34.6037, "longitude": -58.3816, "name": "Acme store"}
              contact: {summary: Contact card, value: {to: "5491100000001", type: contact, contacts: [{name: Ben, phone: "5491100000002"}]}}
              poll:
                summary: Poll
                value:
                  to: "5491100000001"
                  type: "poll"
                  poll: {"name": "When should we deliver?", "options": ["Morning", "Afternoon"]}
          multipart/form-data: {schema: {$ref: "#/components/schemas/SendFileForm"}}
      responses:
        "200":
          description: WhatsApp accepted the message.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
            X-Ignored-Fields: {$ref: "#/components/headers/IgnoredFields"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/SendResult"}, example: {ok: true, message_id: "3EB09540FEE38DA13CD458"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "424": {$ref: "#/components/responses/DownloadFailed"}
        "429": {$ref: "#/components/responses/SendLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /outbox:
    post:
      operationId: addOutboxItem
      tags: [outbox]
      summary: Queue a message
      description: |-
        Stores a message, which the account sends at `send_at` or as soon after as its pace, sending hours and limits allow. The body is
        that of `POST /send`, plus `send_at`, `expires_at` and `tag`. The account must exist, but it can be offline or stopped.

        A text ignores unknown fields, and `X-Ignored-Fields` names them. Without `send_at`, however, an unknown field whose value is a
        future time gets 400.

        Uploads are limited to 16 MiB per item. A file given by URL is downloaded when the message is sent. An attempt to send times out
        after 1 minute, or after 5 minutes with a file.

        After a reconnection, the outbox waits up to 2 minutes for the messages that WhatsApp queued, so that an opt-out among them counts.
        After two consecutive rate-limit rejections from WhatsApp (429 or 420), the whole outbox waits for the backoff that WhatsApp names,
        or for a minute if it names none.

        If you repeat the request with the same `Idempotency-Key`, you get the item in its current state. These keys are separate from those
        of `POST /send`, and last as long as the item.

        The response has `"warning":"MAY_EXPIRE"` if the pace, the sending hours or a limit on new chats will probably hold the item past
        `expires_at`.

        The `message.sent` event of an item has its `outbox_id` and `tag`. An `outbox.failed` event reports an item that failed or expired.

        If the message in `reply_to` expires before the item is due, the item quotes `reply_to.text`, or nothing if you gave no text.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/CountryQuery"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutboxRequest"}
            examples:
              now: {summary: As soon as possible, value: {to: "5491100000001", message: Your order is ready.}}
              later:
                summary: At a given time
                value:
                  to: "5491100000001"
                  message: "Your appointment is today at 15:00."
                  send_at: "2026-12-27T09:00:00-03:00"
                  tag: "reminders-12-27"
              file:
                summary: File from a URL
                value: {to: "5491100000001", type: document, file: {url: "https://app.example/invoice.pdf"}, tag: invoices}
              location: {summary: Location, value: {to: "5491100000001", type: location, latitude: -34.6037, longitude: -58.3816}}
          multipart/form-data: {schema: {$ref: "#/components/schemas/OutboxFileForm"}}
      responses:
        "202":
          description: The item is stored.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
            X-Ignored-Fields: {$ref: "#/components/headers/IgnoredFields"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OutboxItem"}
              example:
                id: "out_51_65ae1f0c3b2d4"
                state: "queued"
                to: "5491100000001"
                tag: "reminders-12-27"
                created_at: "2026-12-26T18:30:00.000Z"
                send_at: "2026-12-27T12:00:00.000Z"
                expires_at: "2026-12-28T12:00:00.000Z"
                waiting_for: "send_at"
                message_id: null
                error: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/OutboxLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    get:
      operationId: listOutboxItems
      tags: [outbox]
      summary: List outbox items
      description: |-
        Returns the account's items, oldest first. Finished items are kept as long as events, which is 7 days by default. A page can be
        short or empty, so continue until `next_cursor` is `null`.

        With `format=csv`, the response is a file with all matching items, and `limit` and `cursor` get 400. In that file, an apostrophe
        precedes each text that a spreadsheet would take for a formula or a number.

        An apostrophe also precedes `=`, `+`, `-` or `@` after a separator or line break inside a text. The file starts with a byte order
        mark, and a download that is cut off ends with an error.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {name: state, in: query, description: Return only items in this state., schema: {$ref: "#/components/schemas/OutboxState"}}
        - {name: tag, in: query, description: Return only items with this tag., schema: {$ref: "#/components/schemas/OutboxTag"}}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/OutboxCursor"}
        - {$ref: "#/components/parameters/OutboxRecipient"}
        - {$ref: "#/components/parameters/CountryQuery"}
        - {$ref: "#/components/parameters/OutboxSince"}
        - {name: result, in: query, description: Return only items with this result., schema: {$ref: "#/components/schemas/OutboxResult"}}
        - name: error
          in: query
          description: Return only items that failed or expired with this code.
          schema: {type: string, pattern: "^[A-Za-z_]{0,64}$"}
        - {name: format, in: query, description: The format of the response., schema: {$ref: "#/components/schemas/OutboxFormat"}}
        - name: separator
          in: query
          description: What separates the cells of the file. It gets 400 without `format=csv`.
          schema: {$ref: "#/components/schemas/OutboxSeparator"}
      responses:
        "200":
          description: A page of items.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OutboxItemList"}
              example:
                items:
                  - id: "out_51_65ae1f0c3b2d4"
                    state: "queued"
                    to: "5491100000001"
                    tag: "reminders-12-27"
                    created_at: "2026-12-26T18:30:00.000Z"
                    send_at: "2026-12-27T12:00:00.000Z"
                    expires_at: "2026-12-28T12:00:00.000Z"
                    waiting_for: "send_at"
                    message_id: null
                    error: null
                next_cursor: null
            text/csv: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: cancelOutboxTag
      tags: [outbox]
      summary: Cancel items by tag or recipient
      description: |-
        Cancels all `queued` items that match `tag` and `to`. At least one of them is required. Items that are being sent or have finished
        are unchanged.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: tag
          in: query
          description: The tag of the items to cancel.
          schema: {allOf: [{$ref: "#/components/schemas/OutboxTag"}], minLength: 1}
          example: "reminders-12-27"
        - {$ref: "#/components/parameters/OutboxRecipient"}
        - {$ref: "#/components/parameters/CountryQuery"}
      responses:
        "200":
          description: >-
            The items are canceled.
            `X-Session-Error` contains `NUMBER_NOT_RESOLVED` if a chat in which the number is hidden may have been missed.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OutboxCancellation"}
              example: {canceled: 200}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /outbox/check:
    post:
      operationId: checkRecipients
      tags: [outbox]
      summary: Check recipients
      description: |-
        Checks up to 500 phone numbers before you queue messages to them. It stores nothing, and doesn't ask WhatsApp.
        A key that is limited to chats gets 403.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CheckRecipientsRequest"}
            example: {"to": ["(51) 98888-0103", "5,49116E+12"], "default_country": "BR"}
      responses:
        "200":
          description: A result for each number, in the same order.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RecipientChecks"}
              example:
                results:
                  - {"to": "(51) 98888-0103", "verdict": "ok", "number": "+5551988880103", "corrected": false, "new_chat": true}
                  - {"to": "5,49116E+12", "verdict": "rounded", "number": null, "corrected": false, "new_chat": false}
                opt_out_keywords: ["STOP"]
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /outbox/{id}:
    get:
      operationId: getOutboxItem
      tags: [outbox]
      summary: Get an outbox item
      description: |-
        Returns an item's state, and what it is waiting for or why it failed.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/OutboxItemID"}
      responses:
        "200":
          description: The item.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OutboxItem"}
              example:
                id: "out_51_65ae1f0c3b2d4"
                state: "sent"
                to: "5491100000001"
                tag: "reminders-12-27"
                created_at: "2026-12-26T18:30:00.000Z"
                send_at: "2026-12-27T12:00:00.000Z"
                expires_at: "2026-12-28T12:00:00.000Z"
                waiting_for: null
                message_id: "3EB09540FEE38DA13CD458"
                error: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: cancelOutboxItem
      tags: [outbox]
      summary: Cancel an outbox item
      description: |-
        Cancels a `queued` item. A 200 means that the message wasn't sent and never will be: the item is `canceled`, or had already failed
        or expired. An item whose message may have been sent gets 409 `OUTBOX_ALREADY_SENT`. This request is safe to repeat.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/OutboxItemID"}
      responses:
        "200":
          description: The item won't be sent.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OutboxItem"}
              example:
                id: "out_51_65ae1f0c3b2d4"
                state: "canceled"
                to: "5491100000001"
                tag: "reminders-12-27"
                created_at: "2026-12-26T18:30:00.000Z"
                send_at: "2026-12-27T12:00:00.000Z"
                expires_at: "2026-12-28T12:00:00.000Z"
                waiting_for: null
                message_id: null
                error: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /batches:
    get:
      operationId: listBatches
      tags: [outbox]
      summary: List batches
      description: |-
        Returns the account's batches, starting with the one that has most recently gained an item. A batch is the outbox items that share
        a `tag`. A page with large batches is short, so continue until `next_cursor` is `null`.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/OutboxCursor"}
      responses:
        "200":
          description: A page of batches.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BatchList"}
              example:
                batches:
                  - tag: "reminders-12-27"
                    paused: false
                    counts:
                      {queued: 120, sending: 0, sent: 177, failed: 3, expired: 0, canceled: 0,
                       delivered: 170, read: 96, answered: 21, opted_out: 2}
                    errors: {NOT_ON_WHATSAPP: 3}
                    waiting_for: "pace"
                    estimated_finish_at: "2026-12-27T12:18:45.000Z"
                    expires_at: "2026-12-28T12:00:00.000Z"
                    since: "2026-12-26T18:30:00.000Z"
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/BatchNotCounted"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /batches/{tag}:
    get:
      operationId: getBatch
      tags: [outbox]
      summary: Get a batch
      description: |-
        Returns a batch's progress and results. They are counted on request from the stored items and events, so poll a large batch rarely.

        After 504 `BATCH_NOT_COUNTED`, use `since` or the CSV report.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/BatchTag"}
        - {$ref: "#/components/parameters/OutboxSince"}
      responses:
        "200":
          description: The batch.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Batch"}
              example:
                tag: "reminders-12-27"
                paused: false
                counts:
                  {queued: 120, sending: 0, sent: 177, failed: 3, expired: 0, canceled: 0,
                   delivered: 170, read: 96, answered: 21, opted_out: 2}
                errors: {NOT_ON_WHATSAPP: 3}
                waiting_for: "pace"
                estimated_finish_at: "2026-12-27T12:18:45.000Z"
                expires_at: "2026-12-28T12:00:00.000Z"
                since: "2026-12-26T18:30:00.000Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/BatchNotCounted"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: updateBatch
      tags: [outbox]
      summary: Pause, resume or extend a batch
      description: |-
        After a pause has returned, no further item of the batch begins. The pause also covers items that you add later. Paused items don't
        hold up other messages to their chat, and they still expire. This request is safe to repeat.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/BatchTag"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/UpdateBatchRequest"}, example: {paused: true}}}
      responses:
        "200":
          description: The batch after the change.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Batch"}
              example:
                tag: "reminders-12-27"
                paused: true
                counts:
                  {queued: 120, sending: 0, sent: 177, failed: 3, expired: 0, canceled: 0,
                   delivered: 170, read: 96, answered: 21, opted_out: 2}
                errors: {NOT_ON_WHATSAPP: 3}
                waiting_for: "paused"
                estimated_finish_at: null
                expires_at: "2026-12-28T12:00:00.000Z"
                since: "2026-12-26T18:30:00.000Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/reaction:
    post:
      operationId: react
      tags: [messages]
      summary: React to a message
      description: |-
        Adds or replaces the account's reaction to a message. An empty `emoji` removes the reaction.

        For a post in a channel, `id` is the post's `server_id`. WhatsApp doesn't confirm those reactions.

        A reaction to a community's announcement gets 400 if the account never received that message, whose secret encrypts the reaction.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ReactionRequest"}, example: {chat: "5491100000001", emoji: "👍"}}}
      responses:
        "200":
          description: WhatsApp accepted the reaction. `message_id` identifies the reaction itself.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendResult"}
              example:
                ok: true
                message_id: "3EB035AA106C2F1BCB5A77"
                timestamp: "2026-12-26T11:51:24.000Z"
                chat: "5491100000001@s.whatsapp.net"
                phone: "5491100000001"
                lid: "585720288172606@lid"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/SendLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}:
    get:
      operationId: getMessage
      tags: [chats]
      summary: Get a message
      description: |-
        Returns a stored message with its edits, reactions and delivery status. Senders choose message IDs. If several messages have the
        ID, the account's own is returned, or else the oldest.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, minLength: 1}
          example: "3A08F2EDE9CDFC8277C6"
        - name: chat
          in: query
          description: The message's chat, in case two messages have the same ID.
          schema: {$ref: "#/components/schemas/ListedChatAddress"}
      responses:
        "200":
          description: The message.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChatMessage"}
              example:
                id: "3A08F2EDE9CDFC8277C6"
                chat: "5491100000001@s.whatsapp.net"
                from: "5491100000001@s.whatsapp.net"
                from_me: false
                phone: "5491100000001"
                lid: "585720288172606@lid"
                name: "Ana"
                is_group: false
                type: "text"
                text: "Is my order ready?"
                caption: null
                timestamp: "2026-12-26T11:51:23.000Z"
                edited: null
                revoked: null
                reactions: []
                ack: null
                ack_name: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    put:
      operationId: editMessage
      tags: [messages]
      summary: Edit a message
      description: |-
        Replaces the text or caption of a message that the account sent in the last 15 minutes.

        Forwarded and view-once messages, messages with reply buttons, and whole albums can't be edited.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/EditMessageRequest"}
            example: {"chat": "5491100000001", "message": "Your order is ready for pickup."}
      responses:
        "200":
          description: WhatsApp accepted the edit. `message_id` identifies the edit itself.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendResult"}
              example:
                ok: true
                message_id: "3EB0788BCA3ECA3E6582B7"
                timestamp: "2026-12-26T11:51:24.000Z"
                chat: "5491100000001@s.whatsapp.net"
                phone: "5491100000001"
                lid: "585720288172606@lid"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/SendLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: revokeMessage
      tags: [messages]
      summary: Delete a message for everyone
      description: |-
        Deletes a message that was sent in the last 60 hours. An account can delete its own messages, and any message in a group where it is
        an admin.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - name: chat
          in: query
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/Recipient"}
        - name: sender
          in: query
          description: The message's sender. Defaults to the account itself.
          schema: {$ref: "#/components/schemas/PersonAddress"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      responses:
        "200":
          description: WhatsApp accepted the deletion. `message_id` identifies the deletion itself.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendResult"}
              example:
                ok: true
                message_id: "3EB054A961DEB3D18FAE1D"
                timestamp: "2026-12-26T11:51:24.000Z"
                chat: "5491100000001@s.whatsapp.net"
                phone: "5491100000001"
                lid: "585720288172606@lid"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/forward:
    post:
      operationId: forwardMessage
      tags: [messages]
      summary: Forward a message
      description: |-
        Sends a copy of a stored text, file, location or contact card to another chat. Phones label the copy as forwarded, unless the
        account wrote the original. Polls, live locations, view-once messages and business messages can't be forwarded.

        The copy has the original's current text, link preview, file and caption, but not its quote or mentions. Its file isn't converted,
        and keeps its metadata. Forward an album one item at a time.

        Required scopes: `read` and `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ForwardMessageRequest"}
            example: {chat: "5491100000001", to: "5491100000002"}
      responses:
        "200":
          description: WhatsApp accepted the copy. `message_id` identifies the copy.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendResult"}
              example:
                ok: true
                message_id: "3EB0A7C2915D40E6B3F812"
                timestamp: "2026-12-26T11:51:24.000Z"
                chat: "5491100000002@s.whatsapp.net"
                phone: "5491100000002"
                lid: "584620776544395@lid"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/SendLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/recover:
    post:
      operationId: recoverMessage
      tags: [messages]
      summary: Recover an unreadable message
      description: |-
        Asks the account's phone for a copy of a message that was reported as `message.undecryptable` in the last 14 days. If the phone
        answers, a `message` event with the same `id` follows.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9.:=-]{1,128}$"}
          example: "3A5C1F0E7B92D4468A13"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/RecoverMessageRequest"}, example: {chat: "5491100000001"}}
      responses:
        "202":
          description: WhatsApp accepted the request for the phone. `id` is that of the message.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/PhoneRequest"}, example: {id: "3A5C1F0E7B92D4468A13"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/pin:
    post:
      operationId: pinMessage
      tags: [messages]
      summary: Pin a message
      description: |-
        Pins a message for everyone in its chat. In a group where only admins can edit the group's info, the account must be an admin.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PinMessageRequest"}
            example: {chat: "5491100000001", seconds: 86400}
      responses:
        "200":
          description: WhatsApp accepted the pin. `message_id` identifies the pin itself.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendResult"}
              example:
                ok: true
                message_id: "3EB04E19B7D2A86C05F3D1"
                timestamp: "2026-12-26T11:51:24.000Z"
                chat: "5491100000001@s.whatsapp.net"
                phone: "5491100000001"
                lid: "585720288172606@lid"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/SendLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: unpinMessage
      tags: [messages]
      summary: Unpin a message
      description: |-
        Unpins a message for everyone in its chat. In a group where only admins can edit the group's info, the account must be an admin.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - name: chat
          in: query
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/Recipient"}
        - name: sender
          in: query
          description: The message's sender. Required if the message is no longer stored.
          schema: {$ref: "#/components/schemas/PersonAddress"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      responses:
        "200":
          description: WhatsApp accepted the change. `message_id` identifies the change itself.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendResult"}
              example:
                ok: true
                message_id: "3EB0D85F2C6A91E4B7035A"
                timestamp: "2026-12-26T11:51:24.000Z"
                chat: "5491100000001@s.whatsapp.net"
                phone: "5491100000001"
                lid: "585720288172606@lid"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/SendLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/vote:
    post:
      operationId: vote
      tags: [messages]
      summary: Vote in a poll
      description: |-
        Casts or replaces the account's vote in a stored poll. An empty `options` withdraws the vote.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The poll's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VoteRequest"}
            example: {chat: "5491100000001", options: [Morning]}
      responses:
        "200":
          description: WhatsApp accepted the vote. `message_id` identifies the vote itself.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendResult"}
              example:
                ok: true
                message_id: "3EB061F0B8E35C7A2D94C6"
                timestamp: "2026-12-26T11:51:24.000Z"
                chat: "5491100000001@s.whatsapp.net"
                phone: "5491100000001"
                lid: "585720288172606@lid"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/SendLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/order:
    get:
      operationId: getOrder
      tags: [messages]
      summary: Get the items of a cart
      description: |-
        Asks WhatsApp for the items of a stored message of the type `order`. The account must be online.

        This route is unverified: WhatsApp may have retired its query. In that case, it always fails with `ORDER_UNAVAILABLE`.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, minLength: 1}
          example: "3A08F2EDE9CDFC8277C6"
        - name: chat
          in: query
          description: The message's chat, in case two messages have the same ID.
          schema: {$ref: "#/components/schemas/ChatAddress"}
      responses:
        "200":
          description: The cart.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Order"}
              example:
                id: "1000000000000042"
                items: [{id: "1", name: Cake, quantity: 2, amount: 12.99, currency: BRL}]
                amount: 25.98
                currency: BRL
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/media:
    get:
      operationId: getMedia
      tags: [messages]
      summary: Download a message's file
      description: |-
        Returns the file attached to a message. Supports `Range` and `If-None-Match`. WhatsApp keeps files for about 30 days. After that,
        the node asks the account's phone to upload the file again, which requires the phone to be online.

        Any node serves the file. It downloads it through the account's proxy, if there is one, verifies it, and caches it
        (`--media-cache`).

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - name: sender
          in: query
          description: The message's sender, in case two messages have the same ID.
          schema: {$ref: "#/components/schemas/PersonAddress"}
        - name: chat
          in: query
          description: The message's chat, in case two messages have the same ID.
          schema: {$ref: "#/components/schemas/ListedChatAddress"}
        - name: thumbnail
          in: query
          description: "`1` returns the small JPEG preview that came with the message."
          schema: {type: string, enum: ["1", "0"]}
        - name: download
          in: query
          description: "`1` makes browsers save images, video and audio instead of displaying them."
          schema: {type: string, enum: ["1", "0"]}
      responses:
        "200":
          description: The file, with the content type that its sender declared.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            ETag: {description: The file's SHA-256 hash., schema: {type: string}}
          content: {application/octet-stream: {schema: {type: string, format: binary}}, "*/*": {schema: {type: string, format: binary}}}
        "206": {description: "The part of the file that `Range` requested."}
        "304": {description: "The file matches `If-None-Match`."}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Gone"}
        "416":
          description: The requested range is outside the file.
          content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/transcript:
    get:
      operationId: getTranscript
      tags: [messages]
      summary: Get a voice note as text
      description: |-
        Sends a voice note to the node's transcription provider, and caches the text. It needs `--transcribe-url` and the account's
        setting `transcription`. Deleted and view-once messages are rejected.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - name: sender
          in: query
          description: The message's `from`, as in `media.url`. A message with another sender gets 404.
          schema: {$ref: "#/components/schemas/PersonAddress"}
        - name: chat
          in: query
          description: The message's chat, in case two messages have the same ID.
          schema: {$ref: "#/components/schemas/ListedChatAddress"}
      responses:
        "200":
          description: The transcript.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Transcript"}, example: {text: "Is my order ready?"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "424":
          description: The provider failed, or hasn't finished yet. `retryable` is false if it rejected the request.
          content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}/read:
    post:
      operationId: markRead
      tags: [chats]
      summary: Mark messages as read
      description: |-
        Sends read receipts for incoming messages in a chat, and lowers the chat's `unread` count. Without `message_ids`, it marks all
        messages that have no read receipt yet, and removes the chat's "marked as unread".

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/ListedChatAddress"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/MarkReadRequest"}, example: {message_ids: ["3EB0C4D1E2F3A4B5C6D7E8"]}}
      responses:
        "204": {description: "The read receipts were sent, or none was due."}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}/history:
    post:
      operationId: requestHistory
      tags: [chats]
      summary: Request older messages
      description: |-
        Asks the account's phone for up to 50 older messages of a chat. They arrive as events with `history` and `offline` set, followed
        by `chat.history`. If the phone doesn't answer, no event follows. An account can have one unanswered request at a time; for a
        minute, another one gets `HISTORY_PENDING`.

        After every ten unanswered requests in a row, the wait is two hours. A late answer is still imported within
        `--idempotency-retention`. From about 90% of the account's storage limit, the request gets `ACCOUNT_STORAGE_FULL`.

        The phone can't start at a message from a linked device, so 50 of those in a row end the history. Requested messages don't count as
        unread or as answers to `choices`, and their retention starts at the import.

        Filling a gap can lower `unread`, because the messages before an imported one count as read.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/ChatAddress"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/HistoryRequest"}, example: {before: "3A03AE9E8936297DA1DF"}}
      responses:
        "202":
          description: WhatsApp accepted the request for the phone. The event `chat.history` has the same `id`.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/PhoneRequest"}, example: {id: "3EB07C41D9A2E65B08F3C7"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}/typing:
    post:
      operationId: showTyping
      tags: [chats]
      summary: Show a typing indicator
      description: |-
        Shows the account as typing or recording in a chat. `paused` clears the indicator.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/ChatAddress"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/TypingRequest"}, example: {state: typing}}}
      responses:
        "204": {description: The indicator was sent.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}/bot-pause:
    put:
      operationId: pauseBot
      tags: [chats]
      summary: Pause the bot in a chat
      description: |-
        Hands a chat to a person. Webhooks with `unless_bot_paused` skip its messages, and sends with that field get 409 `BOT_PAUSED`. The
        request replaces any earlier pause. The account doesn't have to be connected.

        With `needs_person`, the chat waits until a person answers it, or it is handed back, cleared, deleted or blocked. The pause's expiry
        doesn't end the wait, and a repeated call stores no event. Linking another number ends all pauses and waits.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/ChatAddress"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/BotPauseRequest"}, example: {minutes: 60}}}
      responses:
        "200":
          description: The bot is paused.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BotPause"}
              example: {bot_paused_until: "2026-12-26T19:30:00.000Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: resumeBot
      tags: [chats]
      summary: Hand a chat back to the bot
      description: |-
        Ends the chat's pause and its call for a person, and restarts the count of its turns. The account doesn't have to be connected.
        This request is safe to repeat.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/ChatAddress"}
      responses:
        "204": {description: The bot isn't paused in the chat.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /contacts/{number}:
    get:
      operationId: getContact
      tags: [contacts]
      summary: Look up a number
      description: |-
        Checks whether a phone number is on WhatsApp. Lookups of new numbers count toward a daily limit, because WhatsApp bans accounts that
        check many unknown numbers.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {type: string, minLength: 1}
          example: "5491100000001"
      responses:
        "200":
          description: The result of the lookup.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ContactLookup"}
              example:
                exists: true
                phone: "5491100000001"
                lid: "585720288172606@lid"
                jid: "5491100000001@s.whatsapp.net"
                business_name: null
                username: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    put:
      operationId: saveContact
      tags: [contacts]
      summary: Save a contact
      description: |-
        Adds a person to the account's address book, or renames them. A LID works only if the account knows its phone number.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SaveContactRequest"}
            example: {name: "Ana Ruiz"}
      responses:
        "200":
          description: The saved contact.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SavedContact"}
              example: {phone: "5491100000001", lid: "585720288172606@lid", jid: "5491100000001@s.whatsapp.net", name: "Ana Ruiz"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /contacts/check:
    post:
      operationId: checkContacts
      tags: [contacts]
      summary: Look up several numbers
      description: |-
        Checks whether up to 50 phone numbers are on WhatsApp. An invalid number gets an `error` in its result and doesn't fail the request.
        Lookups of new numbers count toward a daily limit.

        An account remembers a number that exists for 7 days, and one that doesn't for an hour.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CheckContactsRequest"}
            example: {"numbers": ["+54 9 11 0000-0001", "+54 9 11 0000-0099"]}
      responses:
        "200":
          description: One result per number, in request order.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ContactCheckResults"}
              example:
                results:
                  - input: "+54 9 11 0000-0001"
                    exists: true
                    phone: "5491100000001"
                    lid: "585720288172606@lid"
                    jid: "5491100000001@s.whatsapp.net"
                    business_name: null
                    username: null
                  - input: "+54 9 11 0000-0099"
                    exists: false
                    phone: null
                    lid: null
                    jid: null
                    business_name: null
                    username: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups:
    get:
      operationId: listGroups
      tags: [groups]
      summary: List groups
      description: |-
        Returns the account's groups in order of ID. A page holds at most `limit` groups or 5,000 members and can be shorter, so continue
        until `next_cursor` is `null`. All pages reflect the list as of `as_of`.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string, pattern: "^([0-9]{1,20}(-[0-9]{1,20})?)?$"}
        - name: exclude
          in: query
          description: "`participants` omits members, which is much cheaper. `role` is then `null`."
          schema: {type: string, enum: [participants]}
        - name: refresh
          in: query
          description: "`true` fetches the list from WhatsApp again, for the first page. Otherwise, it can be up to 5 minutes old."
          schema: {type: string, enum: ["true", "false"]}
      responses:
        "200":
          description: A page of groups.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupList"}
              example:
                groups:
                  - id: "120363000000000006@g.us"
                    subject: "Order 4711"
                    description: null
                    owner: {"phone": "5491100000051", "lid": "328013404697567@lid", "jid": "5491100000051@s.whatsapp.net"}
                    role: "superadmin"
                    size: 2
                    announce: false
                    locked: false
                    join_approval: false
                    members_can_add: true
                    disappearing_seconds: 0
                    community: null
                    is_community: false
                    is_announcement_group: false
                    created_at: "2026-12-26T11:51:27.000Z"
                    suspended: false
                    participants:
                      - phone: "5491100000051"
                        lid: "328013404697567@lid"
                        jid: "5491100000051@s.whatsapp.net"
                        role: "superadmin"
                      - {"phone": "5491100000001", "lid": "585720288172606@lid", "jid": "5491100000001@s.whatsapp.net", "role": "member"}
                next_cursor: null
                complete: true
                as_of: "2026-12-26T11:51:27.522Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: createGroup
      tags: [groups]
      summary: Create a group
      description: |-
        Creates a community, or a group with its first members. Check `results` for people who couldn't be added. A retry with the same
        `Idempotency-Key` returns the existing group in its current state.

        It is unconfirmed whether WhatsApp recognizes the retry of a community. After a 504, check `GET /groups?refresh=true` first.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CreateGroupRequest"}
            example: {"subject": "Order 4711", "participants": ["5491100000001"]}
      responses:
        "201":
          description: The group, with one result per participant.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/CreatedGroup"}
              example:
                id: "120363000000000006@g.us"
                subject: "Order 4711"
                description: null
                owner: {"phone": "5491100000051", "lid": "328013404697567@lid", "jid": "5491100000051@s.whatsapp.net"}
                role: "superadmin"
                size: 2
                announce: false
                locked: false
                join_approval: false
                members_can_add: true
                disappearing_seconds: 0
                community: null
                is_community: false
                is_announcement_group: false
                created_at: "2026-12-26T11:51:27.000Z"
                suspended: false
                participants:
                  - {"phone": "5491100000051", "lid": "328013404697567@lid", "jid": "5491100000051@s.whatsapp.net", "role": "superadmin"}
                  - {"phone": "5491100000001", "lid": "585720288172606@lid", "jid": "5491100000001@s.whatsapp.net", "role": "member"}
                results:
                  - {"phone": "5491100000001", "lid": "585720288172606@lid", "ok": true, "code": null, "reason": null, "invite": null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/{id}:
    get:
      operationId: getGroup
      tags: [groups]
      summary: Get a group
      description: |-
        Returns a group's settings and members.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "200":
          description: The group.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Group"}
              example:
                id: "120363000000000006@g.us"
                subject: "Order 4711"
                description: null
                owner: {"phone": "5491100000051", "lid": "328013404697567@lid", "jid": "5491100000051@s.whatsapp.net"}
                role: "superadmin"
                size: 2
                announce: false
                locked: false
                join_approval: false
                members_can_add: true
                disappearing_seconds: 0
                community: null
                is_community: false
                is_announcement_group: false
                created_at: "2026-12-26T11:51:27.000Z"
                suspended: false
                participants:
                  - {"phone": "5491100000051", "lid": "328013404697567@lid", "jid": "5491100000051@s.whatsapp.net", "role": "superadmin"}
                  - {"phone": "5491100000001", "lid": "585720288172606@lid", "jid": "5491100000001@s.whatsapp.net", "role": "member"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: changeGroup
      tags: [groups]
      summary: Update a group
      description: |-
        Updates the fields that you pass. Each field is a separate request to WhatsApp. If one fails, the error's `applied` lists the fields
        that were already changed.

        WhatsApp refuses changes of `announce` and `members_can_add` in a community and in its announcement group.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/UpdateGroupRequest"}, example: {subject: Order 4712, join_approval: true}}
      responses:
        "200":
          description: The updated group.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Group"}
              example:
                id: "120363000000000006@g.us"
                subject: "Order 4712"
                description: null
                owner: {"phone": "5491100000051", "lid": "328013404697567@lid", "jid": "5491100000051@s.whatsapp.net"}
                role: "superadmin"
                size: 2
                announce: false
                locked: false
                join_approval: true
                members_can_add: true
                disappearing_seconds: 0
                community: null
                is_community: false
                is_announcement_group: false
                created_at: "2026-12-26T11:51:27.000Z"
                suspended: false
                participants:
                  - {"phone": "5491100000051", "lid": "328013404697567@lid", "jid": "5491100000051@s.whatsapp.net", "role": "superadmin"}
                  - {"phone": "5491100000001", "lid": "585720288172606@lid", "jid": "5491100000001@s.whatsapp.net", "role": "member"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/{id}/participants:
    post:
      operationId: changeMembers
      tags: [groups]
      summary: Update a group's members
      description: |-
        Adds, removes, promotes or demotes people. Check `results`, because the action can fail for some of them. A retry with the same
        `Idempotency-Key` changes nothing, and reports `UNKNOWN` for anyone who isn't in the requested state.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdateMembersRequest"}
            example: {"action": "add", "participants": ["5491100000002"], "invite": true}
      responses:
        "200":
          description: One result per participant, in request order.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MemberResults"}
              example:
                results:
                  - {"phone": "5491100000002", "lid": "584620776544395@lid", "ok": true, "code": null, "reason": null, "invite": null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/{id}/picture:
    get:
      operationId: getGroupPicture
      tags: [groups]
      summary: Get a group's picture
      description: |-
        Returns a temporary URL for the picture, or 404 `PICTURE_NONE` if the group has none.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
        - name: size
          in: query
          description: "`preview` is a thumbnail, and `full` is the largest size available."
          schema: {type: string, enum: [preview, full], default: preview}
      responses:
        "200":
          description: The picture's URL.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ProfilePicture"}
              example: {"url": "https://pps.whatsapp.net/v/t61.24694-24/…", "id": "1798285887", "expires_at": "2027-01-25T11:51:27.000Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    put:
      operationId: setGroupPicture
      tags: [groups]
      summary: Set a group's picture
      description: |-
        Crops a picture to a square and scales it to 640 pixels. Formats other than JPEG and PNG need ffmpeg on the node.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SetGroupPictureRequest"}
            example: {"file": {"url": "https://app.example/logo.png"}}
          multipart/form-data: {schema: {$ref: "#/components/schemas/SetGroupPictureForm"}}
      responses:
        "200":
          description: The new picture's ID.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/PictureID"}, example: {id: "1798285887"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "424": {$ref: "#/components/responses/DownloadFailed"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: removeGroupPicture
      tags: [groups]
      summary: Remove a group's picture
      description: |-
        Removes the picture for all members.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "204": {description: The picture is removed.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/{id}/invite:
    get:
      operationId: getGroupInvite
      tags: [groups]
      summary: Get a group's invite link
      description: |-
        Returns the link with which people can join the group.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "200":
          description: The invite link.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupInvite"}
              example: {"code": "SFEBREYYHBBDBKV3BYPC3I36TG", "url": "https://chat.whatsapp.com/SFEBREYYHBBDBKV3BYPC3I36TG"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: revokeGroupInvite
      tags: [groups]
      summary: Reset a group's invite link
      description: |-
        Revokes the current invite link and returns a new one.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "200":
          description: The new invite link.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupInvite"}
              example: {"code": "DPWWU5I53ODDBI3NJP25Z6NVAY", "url": "https://chat.whatsapp.com/DPWWU5I53ODDBI3NJP25Z6NVAY"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/{id}/requests:
    get:
      operationId: listJoinRequests
      tags: [groups]
      summary: List join requests
      description: |-
        Returns the people who are waiting for an admin's approval to join the group.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "200":
          description: The pending requests.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PendingMemberList"}
              example:
                requests:
                  - phone: "5491100000003"
                    lid: "583521264916184@lid"
                    jid: "5491100000003@s.whatsapp.net"
                    requested_at: "2026-12-26T11:51:27.000Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: decideJoinRequests
      tags: [groups]
      summary: Approve or reject join requests
      description: |-
        Applies one decision to all the people that you list. The account must be an admin of the group.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DecideJoinRequestsRequest"}
            example: {"action": "approve", "participants": ["5491100000003"]}
      responses:
        "200":
          description: One result per participant, in request order.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MemberResults"}
              example:
                results:
                  - {"phone": "5491100000003", "lid": "583521264916184@lid", "ok": true, "code": null, "reason": null, "invite": null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/{id}/leave:
    post:
      operationId: leaveGroup
      tags: [groups]
      summary: Leave a group
      description: |-
        Removes the account from the group.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "204": {description: The account left the group.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/{id}/subgroups:
    get:
      operationId: listSubgroups
      tags: [groups]
      summary: List a community's groups
      description: |-
        Returns the groups of a community in order of ID, including those that the account isn't a member of.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The community's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string, pattern: "^([0-9]{1,20}(-[0-9]{1,20})?)?$"}
      responses:
        "200":
          description: A page of groups.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SubgroupList"}
              example:
                subgroups:
                  - {id: "120363000000000002@g.us", subject: "Riverside School", size: 2, is_announcement_group: true}
                  - {id: "120363000000000003@g.us", subject: "Year 1", size: 2, is_announcement_group: false}
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/{id}/subgroups/{group}:
    put:
      operationId: linkSubgroup
      tags: [groups]
      summary: Add a group to a community
      description: |-
        Links an existing group to a community. The account must be an admin of the group, and usually of the community. Succeeds if the
        group is already linked.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The community's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
        - name: group
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000003@g.us"
      responses:
        "204": {description: The group is in the community.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: unlinkSubgroup
      tags: [groups]
      summary: Remove a group from a community
      description: |-
        Unlinks a group from a community. The group keeps its members. Succeeds if the group isn't in the community.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The community's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
        - name: group
          in: path
          description: The group's JID.
          required: true
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000003@g.us"
      responses:
        "204": {description: The group isn't in the community.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/invite/{code}:
    get:
      operationId: previewGroup
      tags: [groups]
      summary: Preview a group
      description: |-
        Returns the group that an invite link belongs to, without joining it.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: code
          in: path
          description: The code at the end of an invite link, or the whole link, percent-encoded.
          required: true
          schema: {type: string, pattern: "^(https://chat[.]whatsapp[.]com/)?[A-Za-z0-9]{8,40}$"}
      responses:
        "200":
          description: The group, without its members.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Group"}
              example:
                id: "120363000000000006@g.us"
                subject: "Order 4712"
                description: null
                owner: {"phone": "5491100000051", "lid": "328013404697567@lid", "jid": "5491100000051@s.whatsapp.net"}
                role: "superadmin"
                size: 3
                announce: false
                locked: false
                join_approval: true
                members_can_add: true
                disappearing_seconds: 0
                community: null
                is_community: false
                is_announcement_group: false
                created_at: "2026-12-26T11:51:27.000Z"
                suspended: false
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /channels:
    get:
      operationId: listChannels
      tags: [channels]
      summary: List channels
      description: |-
        Returns the channels that the account follows or runs, in order of ID.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string, pattern: "^[0-9]{0,20}$"}
      responses:
        "200":
          description: A page of channels.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChannelList"}
              example:
                channels:
                  - id: "120363100000000007@newsletter"
                    name: "Bakery news"
                    description: "What comes out of the oven"
                    invite_url: "https://whatsapp.com/channel/0029Va000000000000000007"
                    picture_url: null
                    followers: 12
                    verified: false
                    state: "active"
                    reactions: "all"
                    role: "owner"
                    created_at: "2026-12-27T20:40:12.000Z"
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: createChannel
      tags: [channels]
      summary: Create a channel
      description: |-
        Creates a public channel that the account owns, and accepts WhatsApp's terms for channels on its behalf. A retry with the same
        `Idempotency-Key` returns the existing channel in its current state. To post, pass the channel's `id` as `to` in `POST /send`.

        If the first attempt's result was lost, a retry finds the channel by its name. After a 504, retry until you get another status
        before you create a second channel with that name.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CreateChannelRequest"}
            example: {"name": "Bakery news", "description": "What comes out of the oven"}
      responses:
        "201":
          description: The channel.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Channel"}
              example:
                id: "120363100000000007@newsletter"
                name: "Bakery news"
                description: "What comes out of the oven"
                invite_url: "https://whatsapp.com/channel/0029Va000000000000000007"
                picture_url: null
                followers: 0
                verified: false
                state: "active"
                reactions: "all"
                role: "owner"
                created_at: "2026-12-27T20:40:12.000Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /channels/{id}:
    get:
      operationId: getChannel
      tags: [channels]
      summary: Get a channel
      description: |-
        Returns a channel. The account doesn't have to follow it.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChannelID"}
      responses:
        "200":
          description: The channel.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Channel"}
              example:
                id: "120363100000000007@newsletter"
                name: "Bakery news"
                description: "What comes out of the oven"
                invite_url: "https://whatsapp.com/channel/0029Va000000000000000007"
                picture_url: null
                followers: 12
                verified: false
                state: "active"
                reactions: "all"
                role: "follower"
                created_at: "2026-12-27T20:40:12.000Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /channels/{id}/follow:
    put:
      operationId: followChannel
      tags: [channels]
      summary: Follow a channel
      description: |-
        Follows a channel, also on the phone. It succeeds if the account already follows it.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChannelID"}
      responses:
        "204": {description: The account follows the channel.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: unfollowChannel
      tags: [channels]
      summary: Unfollow a channel
      description: |-
        Unfollows a channel, also on the phone. It succeeds if the account doesn't follow it.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChannelID"}
      responses:
        "204": {description: The account no longer follows the channel.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /channels/{id}/messages:
    get:
      operationId: listChannelPosts
      tags: [channels]
      summary: List a channel's posts
      description: |-
        Returns a channel's posts from WhatsApp, newest first, without deleted ones. The account doesn't have to follow the channel.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChannelID"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/PageCursor"}
      responses:
        "200":
          description: A page of posts.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChannelPostList"}
              example:
                messages:
                  - id: "3EB0C4D1E2F3A4B5C6D7E8"
                    server_id: 100
                    chat: "120363100000000007@newsletter"
                    type: "text"
                    text: "Fresh bread at 8."
                    caption: null
                    reply_to: null
                    mentions: []
                    media: null
                    file_url: null
                    timestamp: "2026-12-27T20:40:13.000Z"
                    views: 12
                    reactions: {"👍": 3}
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /channels/invite/{code}:
    get:
      operationId: getChannelByInvite
      tags: [channels]
      summary: Look up a channel by its link
      description: |-
        Returns the channel that a link belongs to, without following it.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: code
          in: path
          description: The code at the end of a channel's link, or the whole link, percent-encoded.
          required: true
          schema:
            type: string
            pattern: "^([A-Za-z0-9]{8,40}|(https?://?)?(www[.])?whatsapp[.]com/channel/[A-Za-z0-9]{8,40}(/[0-9]*)?([?].*)?)$"
          example: "0029Va000000000000000007"
      responses:
        "200":
          description: The channel. `role` is `null`.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Channel"}
              example:
                id: "120363100000000007@newsletter"
                name: "Bakery news"
                description: "What comes out of the oven"
                invite_url: "https://whatsapp.com/channel/0029Va000000000000000007"
                picture_url: null
                followers: 12
                verified: false
                state: "active"
                reactions: "all"
                role: null
                created_at: "2026-12-27T20:40:12.000Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /groups/join:
    post:
      operationId: joinGroup
      tags: [groups]
      summary: Join a group
      description: |-
        Joins a group with an invite link. If the group requires approval, this creates a join request.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/JoinGroupRequest"}
            example: {"code": "https://chat.whatsapp.com/DPWWU5I53ODDBI3NJP25Z6NVAY"}
      responses:
        "200":
          description: The account joined, or asked to join.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/JoinGroupResult"}
              example: {"id": "120363000000000006@g.us", "state": "requested"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /contacts:
    get:
      operationId: listContacts
      tags: [contacts]
      summary: List contacts
      description: |-
        Returns the account's address book and everyone who has written to it, in order of address. With `q`, a page can be short or empty,
        so continue until `next_cursor` is `null`. If `q` is a JID, the list has only that person.

        The list is incomplete for the first seconds after a link. An address book of over 16 MiB gets 409 `APP_STATE_TOO_LARGE`. In that
        case, delete contacts on the phone, and restart the account.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: q
          in: query
          description: Parts of a person's names, in any order, or a part of their number. Case and accents are ignored.
          schema: {type: string, maxLength: 100}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string, pattern: "^[0-9A-Za-z.:@_-]{0,200}$"}
      responses:
        "200":
          description: A page of contacts.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ContactList"}
              example:
                contacts:
                  - phone: "5491100000001"
                    lid: "585720288172606@lid"
                    jid: "5491100000001@s.whatsapp.net"
                    name: null
                    push_name: "Ana"
                    business_name: null
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /contacts/{number}/picture:
    get:
      operationId: getPicture
      tags: [contacts]
      summary: Get a profile picture
      description: |-
        Returns a temporary URL for a person's picture. Fails with 404 `PICTURE_NONE` if there is none, and with 403 `PICTURE_HIDDEN` if the
        person hides it from this account.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
        - name: size
          in: query
          description: "`preview` is a thumbnail, and `full` is the largest size available."
          schema: {type: string, enum: [preview, full], default: preview}
      responses:
        "200":
          description: The picture's URL.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ProfilePicture"}
              example: {"url": "https://pps.whatsapp.net/v/t61.24694-24/…", "id": "1798285887", "expires_at": "2027-01-25T11:51:27.000Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /profile:
    get:
      operationId: getProfile
      tags: [profile]
      summary: Get the account's profile
      description: |-
        Returns the account's own name, About text, picture and default timer for disappearing messages.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The profile.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Profile"}
              example:
                phone: "5491100000051"
                lid: "328013404697567@lid"
                jid: "5491100000051@s.whatsapp.net"
                name: "Acme Support"
                about: "We reply from 9 to 18"
                picture: null
                disappearing_seconds: 0
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: changeProfile
      tags: [profile]
      summary: Update the account's profile
      description: |-
        Updates the fields that you pass. Each field is a separate request to WhatsApp. If one fails, the error's `applied` lists the
        fields that were already changed.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdateProfileRequest"}
            example: {name: Acme Support, about: We reply from 9 to 18}
      responses:
        "200":
          description: The updated profile.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Profile"}
              example:
                phone: "5491100000051"
                lid: "328013404697567@lid"
                jid: "5491100000051@s.whatsapp.net"
                name: "Acme Support"
                about: "We reply from 9 to 18"
                picture: null
                disappearing_seconds: 0
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /profile/picture:
    put:
      operationId: setProfilePicture
      tags: [profile]
      summary: Set the account's picture
      description: |-
        Crops a picture to a square and scales it to 640 pixels. Formats other than JPEG and PNG need ffmpeg on the node.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SetGroupPictureRequest"}
            example: {"file": {"url": "https://app.example/logo.png"}}
          multipart/form-data: {schema: {$ref: "#/components/schemas/SetGroupPictureForm"}}
      responses:
        "200":
          description: The new picture's ID.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PictureID"}
              example:
                id: "1798285887"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "424": {$ref: "#/components/responses/DownloadFailed"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: removeProfilePicture
      tags: [profile]
      summary: Remove the account's picture
      description: |-
        Removes the picture, if there is one.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "204": {description: The picture is removed.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /profile/privacy:
    get:
      operationId: getPrivacy
      tags: [profile]
      summary: Get the privacy settings
      description: |-
        Returns the account's privacy settings as WhatsApp has them now.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The settings.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PrivacySettings"}
              example:
                last_seen: "none"
                online: "all"
                picture: "all"
                about: "all"
                read_receipts: "all"
                group_add: "contacts"
                calls: "all"
                messages: "all"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: changePrivacy
      tags: [profile]
      summary: Update the privacy settings
      description: |-
        Updates the settings that you pass. Each field is a separate request to WhatsApp. If one fails, the error's `applied` lists the
        fields that were already changed.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdatePrivacyRequest"}
            example: {last_seen: none, group_add: contacts}
      responses:
        "200":
          description: The updated settings.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PrivacySettings"}
              example:
                last_seen: "none"
                online: "all"
                picture: "all"
                about: "all"
                read_receipts: "all"
                group_add: "contacts"
                calls: "all"
                messages: "all"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /contacts/{number}/business:
    get:
      operationId: getBusinessProfile
      tags: [contacts]
      summary: Get a business profile
      description: |-
        Returns the public profile of a WhatsApp Business account, or 404 `BUSINESS_PROFILE_NONE` for a personal account.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000002"
      responses:
        "200":
          description: The business profile.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/BusinessProfile"}
              example:
                phone: "5491100000002"
                lid: "584620776544395@lid"
                jid: "5491100000002@s.whatsapp.net"
                description: "Bread and cakes"
                address: null
                email: null
                websites: ["https://bakery.example"]
                categories: [{"id": "1223524174334504", "name": "Bakery"}]
                timezone: "America/Argentina/Buenos_Aires"
                hours: [{"day": "mon", "mode": "specific_hours", "opens": "09:00", "closes": "18:30"}]
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /contacts/{number}/about:
    get:
      operationId: getAbout
      tags: [contacts]
      summary: Get a person's About text
      description: |-
        Returns the About text of a person's profile, if their privacy settings allow it.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      responses:
        "200":
          description: The About text.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/ContactAbout"}, example: {about: null, changed_at: null, hidden: false}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /contacts/{number}/block:
    put:
      operationId: block
      tags: [contacts]
      summary: Block a person
      description: |-
        Prevents a person from messaging or calling the account. This request is safe to repeat.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      responses:
        "204": {description: The person is blocked.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: unblock
      tags: [contacts]
      summary: Unblock a person
      description: |-
        Allows a blocked person to message and call the account again. This request is safe to repeat.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      responses:
        "204": {description: The person is unblocked.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /contacts/{number}/data:
    get:
      operationId: getPersonData
      tags: [contacts]
      summary: Get a copy of a person's data
      description: |-
        Returns what deleting the person's data would remove, without secrets, the contents of files and other people's messages. The
        account can be stopped or unlinked. A page can be short or empty, so continue until `next_cursor` is `null`.

        Required scope: `control`. The key also needs `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string}
      responses:
        "200":
          description: |-
            A page of records. `X-Session-Error` contains `NUMBER_NOT_RESOLVED` if a chat in which the number is hidden may have been
            missed. In that case, look the number up with `GET /contacts/{number}`, and start again.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PersonRecordList"}
              example:
                records: [{source: known_numbers, data: {lid: "585720288172606", pn: "5491100000001"}}]
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: forgetPerson
      tags: [contacts]
      summary: Delete a person's data
      description: |-
        Deletes what the account has stored about a person: messages to and from them, their messages in groups, references to them in other
        events, files, names, outbox items and undelivered webhook events. Cached files are removed within seconds.

        These are kept: the encryption keys and privacy tokens needed to read the person's next message, idempotency keys, the chat's
        disappearing-message timer, and the person's entry in the opt-out list.

        A 504 means that deletion is still running. Repeat the request until it returns 204.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      responses:
        "204":
          description: |-
            The data is deleted. The `X-Session-Error` header contains `ERASURE_PENDING` if copies in the database are still being erased.
            That continues in the background, so don't repeat the request.

            `X-Session-Error` contains `NUMBER_NOT_RESOLVED` if a chat in which the number is hidden may have been missed.
            In that case, repeat the request when the account is `READY` and can look up numbers.
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /blocklist:
    get:
      operationId: listBlocked
      tags: [contacts]
      summary: List blocked people
      description: |-
        Returns everyone the account has blocked.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The blocked people.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Blocklist"}
              example: {"contacts": [{"phone": "5491100000002", "lid": "584620776544395@lid", "jid": "5491100000002@s.whatsapp.net"}]}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chatwoot/{id}/{token}:
    post:
      operationId: receiveChatwootEvent
      tags: [webhooks]
      summary: Receive an event from Chatwoot
      description: |-
        Chatwoot calls this route for an inbox that has a bridge, and nothing else should. The token in the path takes the place of an API
        key. An inbox that has a secret must also sign its requests.
      security: []
      parameters:
        - {name: id, in: path, description: The account's ID., required: true, schema: {type: integer, minimum: 1}, example: 51}
        - {name: token, in: path, description: The bridge's token., required: true, schema: {type: string, minLength: 1}, example: TOKEN}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ChatwootEvent"}, example: {event: conversation_updated}}}
      responses:
        "200":
          description: The event has been handled or ignored.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ChatwootReceipt"}, example: {ok: true}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /opt-outs:
    get:
      operationId: listOptOuts
      tags: [contacts]
      summary: List opt-outs
      description: |-
        Returns the people to whom the account sends no messages.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string, pattern: "^[0-9A-Za-z.:@_-]{0,200}$"}
      responses:
        "200":
          description: A page of opt-outs.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OptOutList"}
              example:
                opt_outs: [{phone: "5491100000002", lid: "584620776544395@lid", source: keyword, created_at: "2026-12-26T18:30:00.000Z"}]
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: importOptOuts
      tags: [contacts]
      summary: Add many opt-outs
      description: |-
        Adds up to 10,000 people to the opt-out list, without asking WhatsApp about them. An invalid number doesn't affect the others, so
        check each result. Each new entry has a `contact.opted_out` event. This request is safe to repeat.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/CountryQuery"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ImportOptOutsRequest"}
            example: {numbers: ["5491100000002", "+54 9 11 0000-0003"]}
      responses:
        "200":
          description: A result for each number, in the same order.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OptOutImport"}
              example: {results: [{input: "5491100000002", result: already_listed}, {input: "+54 9 11 0000-0003", result: added}]}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /opt-outs/{number}:
    get:
      operationId: getOptOut
      tags: [contacts]
      summary: Get an opt-out
      description: |-
        Returns a person's entry in the opt-out list, or 404 `OPT_OUT_NOT_FOUND`.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/CountryQuery"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000002"
      responses:
        "200":
          description: The person is on the list.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OptOut"}
              example: {phone: "5491100000002", lid: "584620776544395@lid", source: api, created_at: "2026-12-26T18:30:00.000Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    put:
      operationId: addOptOut
      tags: [contacts]
      summary: Add an opt-out
      description: |-
        Adds a person to the opt-out list. Messages to them then get 403 `RECIPIENT_OPTED_OUT`, and their outbox items fail when they are
        due. The account doesn't have to be connected. This request is safe to repeat.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/CountryQuery"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000002"
      responses:
        "200":
          description: >-
            The person is on the list.
            `X-Session-Error` contains `NUMBER_NOT_RESOLVED` if a chat in which the number is hidden may have been missed.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OptOut"}
              example: {phone: "5491100000002", lid: "584620776544395@lid", source: api, created_at: "2026-12-26T18:30:00.000Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: removeOptOut
      tags: [contacts]
      summary: Remove an opt-out
      description: |-
        Removes a person from the opt-out list. The account doesn't have to be connected. This request is safe to repeat.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/CountryQuery"}
        - name: number
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000002"
      responses:
        "204":
          description: >-
            The person is not on the list.
            `X-Session-Error` contains `NUMBER_NOT_RESOLVED` if a chat in which the number is hidden may have been missed.
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /lids:
    get:
      operationId: listLIDs
      tags: [contacts]
      summary: List LID mappings
      description: |-
        Returns the pairs of phone number and LID that the account knows. A LID is the ID by which WhatsApp identifies a person without
        revealing their number.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: phone
          in: query
          description: Return only the mapping for this number.
          schema: {$ref: "#/components/schemas/PhoneNumber"}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string, pattern: "^([lp][0-9]{1,20})?$"}
      responses:
        "200":
          description: A page of mappings, or a single mapping if you pass `phone`.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {anyOf: [{$ref: "#/components/schemas/LIDMappingList"}, {$ref: "#/components/schemas/LIDMapping"}]}
              example:
                lids: [{"lid": "328013404697567@lid", "phone": "5491100000051"}, {"lid": "584620776544395@lid", "phone": "5491100000002"}]
                next_cursor: "l584620776544395"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /lids/{lid}:
    get:
      operationId: getLID
      tags: [contacts]
      summary: Resolve a LID
      description: |-
        Returns the phone number for a LID. `phone` is `null` if this account doesn't know the number, even if another account does.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: lid
          in: path
          description: A LID, with or without `@lid`.
          required: true
          schema: {type: string, pattern: "^[0-9]{1,20}(@lid)?$"}
          example: "123456789012345@lid"
      responses:
        "200":
          description: The mapping.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LIDMapping"}
              example: {"lid": "585720288172606@lid", "phone": "5491100000001"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /calls/{id}/reject:
    post:
      operationId: rejectCall
      tags: [chats]
      summary: Reject a call
      description: |-
        Rejects a ringing call. Callers on WhatsApp Web aren't notified, and hear it ring for up to 90 seconds.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The `id` from the `call.received` payload.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
      responses:
        "204": {description: The call is rejected.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /stories:
    post:
      operationId: postStory
      tags: [statuses]
      summary: Post a status
      description: |-
        Posts a text, an image or a video as a status to the saved contacts in `to`, and responds once WhatsApp has accepted it. Nobody else
        gets it. Files are accepted and prepared as in `POST /send`. Set `Idempotency-Key` so that a retry can't post the status twice.

        **Posting statuses to many people can get a number banned.** An account can reach at most 256 different contacts in 24 hours; beyond
        that, the request gets 429 `STORY_LIMIT`. If the phone's status privacy is "Only share with", it gets 409 `STORY_PRIVACY`.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - name: Prefer
          in: header
          description: "`wait=SECONDS` lets the request wait for its turn under `send_pace_ms` instead of failing with 429."
          schema: {type: string}
          example: wait=10
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/StoryRequest"}
            examples:
              text: {summary: Text, value: {to: ["5491100000001"], message: Open until 9 tonight, background: "#7B1FA2", font: bold}}
              image:
                summary: Image from a URL
                value: {to: ["5491100000001"], type: image, file: {url: "https://app.example/menu.jpg"}, caption: This week's menu}
          multipart/form-data: {schema: {$ref: "#/components/schemas/StoryFileForm"}}
      responses:
        "201":
          description: WhatsApp accepted the status.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
            X-Ignored-Fields: {$ref: "#/components/headers/IgnoredFields"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PostedStory"}
              example:
                id: "3EB05C1F7A92D4E8B6031A"
                timestamp: "2026-12-27T18:00:02.000Z"
                recipients: 1
                left_out: [{to: "5491100000002", phone: "5491100000002", lid: null, reason: not_saved}]
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "424": {$ref: "#/components/responses/DownloadFailed"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /stories/{id}:
    delete:
      operationId: deleteStory
      tags: [statuses]
      summary: Delete a status
      description: |-
        Deletes a status that was posted with `POST /stories`, for the people who got it. They still count toward the daily limit.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The `id` from `POST /stories`.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB05C1F7A92D4E8B6031A"
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - name: Prefer
          in: header
          description: "`wait=SECONDS` lets the request wait for its turn under `send_pace_ms` instead of failing with 429."
          schema: {type: string}
          example: wait=10
      responses:
        "204":
          description: WhatsApp accepted the deletion.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/SendForbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /rejected-sends:
    get:
      operationId: listRejectedSends
      tags: [messages]
      summary: List rejected sends
      description: |-
        Returns the requests to send that got an error in the last 7 days, the latest first, without their content. An account keeps at
        most 1,000. An entry appears within seconds. Items that fail after the outbox has accepted them are in `GET /outbox` instead.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: to
          in: query
          description: Select only the sends to this person or group, however their address was written.
          schema: {$ref: "#/components/schemas/ChatAddress"}
        - {$ref: "#/components/parameters/CountryQuery"}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string, pattern: "^[0-9]{0,18}$"}
      responses:
        "200":
          description: A page of rejected sends.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RejectedSendList"}
              example:
                rejected_sends:
                  - timestamp: "2026-12-26T18:30:00.000Z"
                    first_at: "2026-12-26T18:29:00.000Z"
                    count: 2
                    to_last_digits: "0002"
                    code: RECIPIENT_OPTED_OUT
                    route: POST /send
                    sent_by: crm
                    request_id: 8YB3K0QZ4M-17
                    resolved_at: null
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /sends/{id}:
    get:
      operationId: getSend
      tags: [messages]
      summary: Get a message's delivery status
      description: |-
        Returns the latest status of a message that the account sent.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The `message_id` that `POST /send` returned.
          required: true
          schema: {type: string, minLength: 1}
        - {name: times, in: query, description: Add the time of each state., schema: {type: boolean}}
      responses:
        "200":
          description: The delivery status.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SendStatus"}
              example: {"message_id": "3EB09540FEE38DA13CD458", "state": "delivered", "at": "2026-12-26T11:51:24.000Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats:
    get:
      operationId: listChats
      tags: [chats]
      summary: List chats
      description: |-
        Returns the chats that have a stored message, most recently active first. Each chat appears once. Continue until `next_cursor` is
        `null`.

        A page ends at 8 MiB, or once `q` has been compared with 50,000 chats. Clearing or deleting a chat, or blocking the person, resets
        `unread`.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: q
          in: query
          description: Parts of a name, ignoring case and accents; a part of a phone number, with any punctuation; or a whole JID.
          schema: {type: string, maxLength: 100}
        - name: unread
          in: query
          description: "`true` returns only the chats with unread messages."
          schema: {type: boolean, default: false}
        - name: needs_person
          in: query
          description: "`true` returns only the chats that need a person."
          schema: {type: boolean, default: false}
        - {$ref: "#/components/parameters/WithCalls"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/LogCursor"}
      responses:
        "200":
          description: A page of chats.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChatList"}
              example:
                chats:
                  - chat: "5491100000001@s.whatsapp.net"
                    phone: "5491100000001"
                    lid: "585720288172606@lid"
                    name: "Ana"
                    is_group: false
                    last_message:
                      id: "3A08F2EDE9CDFC8277C6"
                      chat: "5491100000001@s.whatsapp.net"
                      from: "5491100000001@s.whatsapp.net"
                      from_me: false
                      account_phone: "5491100000051"
                      phone: "5491100000001"
                      lid: "585720288172606@lid"
                      name: "Ana"
                      is_group: false
                      type: "text"
                      text: "Is my order ready?"
                      caption: null
                      reply_to: null
                      mentions: []
                      media: null
                      timestamp: "2026-12-26T11:51:23.000Z"
                      offline: false
                      edited: null
                      revoked: null
                      reactions: []
                      ack: null
                      ack_name: null
                    unread: 1
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}:
    get:
      operationId: getChat
      tags: [chats]
      summary: Get a chat's settings
      description: |-
        Returns how the chat appears on the account's phone, with its labels and its timer for disappearing messages.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChatInPath"}
      responses:
        "200":
          description: The chat's settings.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChatSettings"}
              example:
                chat: "5491100000001@s.whatsapp.net"
                phone: "5491100000001"
                lid: "585720288172606@lid"
                archived: false
                pinned: false
                muted_until: null
                unread: false
                disappearing_seconds: 0
                labels: [{id: "6", name: "Paid", color: 3}]
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: updateChat
      tags: [chats]
      summary: Update a chat's settings
      description: |-
        Updates the fields that you pass. At most 3 chats can be pinned (`PIN_LIMIT`). If a later step fails, the error's `applied` lists
        the fields that were already changed.

        A `chat.update` event may repeat a value that the chat already had. There is none when a mute expires or the timer changes. Unpin
        the chat of a person whose data you have deleted, because the node no longer counts it toward the limit.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChatInPath"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdateChatRequest"}
            example: {pinned: true, muted_until: forever}
      responses:
        "200":
          description: The updated settings.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChatSettings"}
              example:
                chat: "5491100000001@s.whatsapp.net"
                phone: "5491100000001"
                lid: "585720288172606@lid"
                archived: false
                pinned: true
                muted_until: "forever"
                unread: false
                disappearing_seconds: 0
                labels: [{id: "6", name: "Paid", color: 3}]
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: deleteChat
      tags: [chats]
      summary: Delete a chat
      description: |-
        Deletes the chat and its messages on the account's phone and linked devices. The other people keep their copies, and `GET
        /chats/{chat}/messages` still returns the stored messages. A retry with the same `Idempotency-Key` doesn't delete messages that
        arrived after the first attempt.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChatInPath"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      responses:
        "204":
          description: The chat was deleted.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}/labels/{id}:
    put:
      operationId: attachLabel
      tags: [labels]
      summary: Attach a label to a chat
      description: |-
        Attaches the label, unless the chat already has it.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChatInPath"}
        - {$ref: "#/components/parameters/LabelID"}
      responses:
        "204": {description: The chat has the label.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: detachLabel
      tags: [labels]
      summary: Detach a label from a chat
      description: |-
        Detaches the label, if the chat has it.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChatInPath"}
        - {$ref: "#/components/parameters/LabelID"}
      responses:
        "204": {description: The chat doesn't have the label.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages/{id}/star:
    put:
      operationId: starMessage
      tags: [messages]
      summary: Star a message
      description: |-
        Stars a message on the account's devices. Other people don't see the star.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9.:=-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/StarMessageRequest"}
            example: {chat: "5491100000001"}
      responses:
        "204": {description: The message is starred.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: unstarMessage
      tags: [messages]
      summary: Unstar a message
      description: |-
        Removes a message's star, if it has one.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          description: The message's ID.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9.:=-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - name: chat
          in: query
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/Recipient"}
        - name: sender
          in: query
          description: The message's sender. Required if the message is no longer stored.
          schema: {$ref: "#/components/schemas/PersonAddress"}
      responses:
        "204": {description: The message isn't starred.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /labels:
    get:
      operationId: listLabels
      tags: [labels]
      summary: List labels
      description: |-
        Returns the account's labels, in the order in which its phone shows them.

        Ignore a `chat.label` event whose `label_id` isn't listed.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/PageCursor"}
      responses:
        "200":
          description: A page of labels.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LabelList"}
              example: {labels: [{id: "6", name: "Paid", color: 3}], next_cursor: null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: createLabel
      tags: [labels]
      summary: Create a label
      description: |-
        Creates a label. An account can have 20 (`LABEL_LIMIT`), each with a different name (`LABEL_EXISTS`).

        Each device numbers its own labels. One that is created on an offline phone may get the same ID, and one then replaces the other.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CreateLabelRequest"}
            example: {name: "Paid", color: 3}
      responses:
        "201":
          description: The new label.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Label"}
              example: {id: "6", name: "Paid", color: 3}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /labels/{id}:
    patch:
      operationId: updateLabel
      tags: [labels]
      summary: Update a label
      description: |-
        Updates the fields that you pass. The label keeps its chats and its position.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/LabelID"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdateLabelRequest"}
            example: {color: 3}
      responses:
        "200":
          description: The updated label.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Label"}
              example: {id: "6", name: "Paid", color: 3}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: deleteLabel
      tags: [labels]
      summary: Delete a label
      description: |-
        Deletes the label and removes it from its chats. Deleting it again also returns 204.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/LabelID"}
      responses:
        "204": {description: The label was deleted.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /labels/{id}/chats:
    get:
      operationId: listLabeledChats
      tags: [labels]
      summary: List a label's chats
      description: |-
        Returns the chats that have the label, in order of address.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/LabelID"}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: The `next_cursor` of the previous page.
          schema: {type: string, pattern: "^[0-9A-Za-z.:@_-]{0,200}$"}
      responses:
        "200":
          description: A page of chats.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LabeledChatList"}
              example:
                chats: [{chat: "5491100000001@s.whatsapp.net", phone: "5491100000001", lid: "585720288172606@lid"}]
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}/messages:
    get:
      operationId: listMessages
      tags: [chats]
      summary: List a chat's messages
      description: |-
        Returns a chat's stored messages, newest first, with their edits, reactions and delivery status. A page of very large messages is
        shorter than `limit`, so continue until `next_cursor` is `null`.

        A message reflects its latest 2,000 changes. Deletions and edits take precedence over reactions and votes.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          description: A phone number with its country code, or a JID.
          required: true
          schema: {$ref: "#/components/schemas/ListedChatAddress"}
        - {$ref: "#/components/parameters/WithCalls"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/LogCursor"}
      responses:
        "200":
          description: A page of messages.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChatMessageList"}
              example:
                messages:
                  - id: "3A08F2EDE9CDFC8277C6"
                    chat: "5491100000001@s.whatsapp.net"
                    from: "5491100000001@s.whatsapp.net"
                    from_me: false
                    account_phone: "5491100000051"
                    phone: "5491100000001"
                    lid: "585720288172606@lid"
                    name: "Ana"
                    is_group: false
                    type: "text"
                    text: "Is my order ready?"
                    caption: null
                    reply_to: null
                    mentions: []
                    media: null
                    timestamp: "2026-12-26T11:51:23.000Z"
                    offline: false
                    edited: null
                    revoked: null
                    reactions: []
                    ack: null
                    ack_name: null
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: clearChat
      tags: [chats]
      summary: Clear a chat
      description: |-
        Deletes the chat's messages on the account's phone and linked devices, and keeps the chat. The other people keep their copies, and
        `GET /chats/{chat}/messages` still returns the stored messages. A retry with the same `Idempotency-Key` doesn't delete messages that
        arrived after the first attempt.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/ChatInPath"}
        - {name: include_starred, in: query, description: Whether to delete starred messages too., schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      responses:
        "204":
          description: The chat was cleared.
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /messages:
    get:
      operationId: searchMessages
      tags: [chats]
      summary: Search messages
      description: |-
        Returns the messages of all chats that match every given parameter, newest first. The order, `since` and `until` use the time at
        which a message was stored, or the `timestamp` of an imported message. A page can be short or empty, so continue until
        `next_cursor` is `null`.

        Punctuation separates words, and so does a change between letters and digits. Words that aren't separated by a space in `q` must
        follow each other. A number never matches a part of a group of digits: `55550100` finds "+54 11 5555-0100", but not "541155550100".
        Digits of all scripts are equal, and Arabic words match with or without their article.

        An edited message is found by its latest text. Quotes and deleted messages match no word. A request checks at most 10,000 messages,
        or about 8 MB of them.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: q
          in: query
          description: |-
            Words that the message must all contain, ignoring case, accents and how a number of 5 to 24 digits is grouped. All visible
            words count, such as those of a caption, file name, place, contact card, poll or link preview. In scripts without spaces, such
            as Chinese, any run of characters matches. A query that has only punctuation is rejected.
          schema: {type: string, maxLength: 200}
        - name: match
          in: query
          description: With `prefix`, a word of four letters or more also matches the words that start with it.
          schema: {type: string, enum: [word, prefix], default: word}
        - name: chat
          in: query
          description: Only messages of this chat, given as a phone number with its country code or as a JID.
          schema: {$ref: "#/components/schemas/ListedChatAddress"}
        - name: since
          in: query
          description: Only messages from this time on.
          schema: {type: string, format: date-time}
        - name: until
          in: query
          description: Only messages before this time.
          schema: {type: string, format: date-time}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/LogCursor"}
      responses:
        "200":
          description: A page of messages.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChatMessageList"}
              example: {messages: [], next_cursor: null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /events:
    get:
      operationId: streamEvents
      tags: [events]
      summary: Stream events
      description: |-
        Streams an account's events as server-sent events. The stream ends when the account moves to another node or the node stops.
        Reconnect with `Last-Event-ID` to continue without missing a stored event. A comment is sent every 15 seconds to keep the connection
        alive.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
        - name: Last-Event-ID
          in: header
          description: >-
            The `id` of the last frame that you received. The stream resumes after it. `0` starts at an account's oldest stored event.
          schema: {type: string}
        - name: types
          in: query
          description: The event names to stream, separated by commas. `*` is the default set; add others by name, as in `*,chat.presence`.
          schema:
            type: string
            default: "*"
            # generated: event names
            pattern: "^(message|message[.]sent|message[.]ack|message[.]reaction|message[.]edited|message[.]revoked|message[.]pinned|message[.]undecryptable|poll[.]vote|outbox[.]failed|outbox[.]delayed|outbox[.]canceled|contact[.]opted_out|contact[.]opted_in|session[.]status|session[.]qr|session[.]passkey|session[.]restriction|session[.]phone|session[.]history|profile[.]update|group[.]joined|group[.]left|group[.]participants|group[.]update|group[.]join_request|call[.]received|call[.]ended|chat[.]needs_person|chat[.]update|chat[.]cleared|chat[.]deleted|message[.]starred|label[.]update|chat[.]label|contact[.]update|chat[.]history|channel[.]message|story[.]viewed|chat[.]presence|[*])(,(message|message[.]sent|message[.]ack|message[.]reaction|message[.]edited|message[.]revoked|message[.]pinned|message[.]undecryptable|poll[.]vote|outbox[.]failed|outbox[.]delayed|outbox[.]canceled|contact[.]opted_out|contact[.]opted_in|session[.]status|session[.]qr|session[.]passkey|session[.]restriction|session[.]phone|session[.]history|profile[.]update|group[.]joined|group[.]left|group[.]participants|group[.]update|group[.]join_request|call[.]received|call[.]ended|chat[.]needs_person|chat[.]update|chat[.]cleared|chat[.]deleted|message[.]starred|label[.]update|chat[.]label|contact[.]update|chat[.]history|channel[.]message|story[.]viewed|chat[.]presence|[*]))*$"
            # end: event names
      responses:
        "200":
          description: An open stream. The `data` of each frame is one event, as JSON.
          content: {text/event-stream: {schema: {$ref: "#/components/schemas/Event"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "410": {$ref: "#/components/responses/Gone"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /webhooks:
    get:
      operationId: listWebhooks
      tags: [webhooks]
      summary: List webhooks
      description: |-
        Returns an account's webhooks and their health. Without an account, returns only the webhooks that cover all accounts.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/PageCursor"}
      responses:
        "200":
          description: A page of webhooks.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/WebhookList"}
              example:
                webhooks:
                  - id: "wh_01MAS322AXYD3NG2EZXQ68YZ71"
                    cliente_id: 51
                    url: "https://app.example/whatsapp"
                    events: ["message", "message.ack"]
                    headers: {}
                    metadata: {}
                    ignore: []
                    signature: "standard"
                    format: "event"
                    media: "link"
                    timeout_seconds: 0
                    enabled: true
                    paused: false
                    reason: null
                    created_at: "2026-12-26T11:51:27.837Z"
                    failing_since: null
                    last_answer: null
                    waiting: 0
                    dead: 0
                    retrying: 0
                    expired: 0
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: createWebhook
      tags: [webhooks]
      summary: Create a webhook
      description: |-
        Registers an endpoint that receives events as signed `POST` requests. Each stored event is delivered at least once. Save `secret`
        from the response, because it isn't shown again.

        An account can have 100 webhooks, and there can be 100 for all accounts. A webhook's `url`, `events`, `headers`, `metadata`,
        `ignore` and `verify_token` can take 64 KiB in total, as JSON. Beyond either limit, the response is 400 `INVALID_WEBHOOK`.

        `url` can have 2,048 bytes, and `events` and `ignore` 50 entries each. Only the text of the URL is checked here, so that the
        response doesn't reveal which names exist in the node's network.

        The format `cloud` doesn't deliver `metadata`, and a webhook can't be changed to or from it.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CreateWebhookRequest"}
            example: {"url": "https://app.example/whatsapp", "events": ["message", "message.ack"]}
      responses:
        "201":
          description: The webhook, with its secret.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Webhook"}
              example:
                id: "wh_01MAS322AXYD3NG2EZXQ68YZ71"
                cliente_id: 51
                url: "https://app.example/whatsapp"
                events: ["message", "message.ack"]
                headers: {}
                metadata: {}
                ignore: []
                signature: "standard"
                format: "event"
                media: "link"
                timeout_seconds: 0
                enabled: true
                paused: false
                reason: null
                created_at: "2026-12-26T11:51:27.837Z"
                failing_since: null
                last_answer: null
                waiting: 0
                dead: 0
                retrying: 0
                expired: 0
                secret: "whsec_…"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /webhooks/{id}:
    get:
      operationId: getWebhook
      tags: [webhooks]
      summary: Get a webhook
      description: |-
        Returns a webhook's configuration and health, without its secret.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: The webhook.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Webhook"}
              example:
                id: "wh_01MAS322AXYD3NG2EZXQ68YZ71"
                cliente_id: 51
                url: "https://app.example/whatsapp"
                events: ["message", "message.ack"]
                headers: {}
                metadata: {}
                ignore: []
                signature: "standard"
                format: "event"
                media: "link"
                timeout_seconds: 0
                enabled: true
                paused: false
                reason: null
                created_at: "2026-12-26T11:51:27.837Z"
                failing_since: null
                last_answer: null
                waiting: 0
                dead: 0
                retrying: 0
                expired: 0
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: changeWebhook
      tags: [webhooks]
      summary: Update a webhook
      description: |-
        Updates the fields that you pass. Changes normally reach all nodes within a second. A change that makes the webhook grow beyond
        64 KiB gets 400 `INVALID_WEBHOOK`.

        If the node that received a change fails, others can use the former settings for 30 seconds. A webhook that an earlier release
        accepted beyond the limits keeps working, and accepts any change that doesn't make it larger. One with damaged settings gets 400;
        replace it.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/UpdateWebhookRequest"}, example: {events: [message]}}}
      responses:
        "200":
          description: The updated webhook.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Webhook"}
              example:
                id: "wh_01MAS322AXYD3NG2EZXQ68YZ71"
                cliente_id: 51
                url: "https://app.example/whatsapp"
                events: ["message"]
                headers: {}
                metadata: {}
                ignore: []
                signature: "standard"
                format: "event"
                media: "link"
                timeout_seconds: 0
                enabled: true
                paused: false
                reason: null
                created_at: "2026-12-26T11:51:27.837Z"
                failing_since: null
                last_answer: null
                waiting: 0
                dead: 0
                retrying: 0
                expired: 0
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: deleteWebhook
      tags: [webhooks]
      summary: Delete a webhook
      description: |-
        Deletes a webhook and discards its undelivered events.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "204": {description: The webhook is deleted.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /webhooks/{id}/test:
    post:
      operationId: testWebhook
      tags: [webhooks]
      summary: Test a webhook
      description: |-
        Sends one `webhook.test` event, without retries, and reports the result. The request waits at most 24 seconds, even if
        `timeout_seconds` is higher. If too many tests are in progress, nothing is sent and the response is 503 `SERVER_BUSY`.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: The result of the delivery.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/WebhookTestResult"}
              example: {"ok": true, "status": 204, "message": null, "duration_ms": 4}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /webhooks/{id}/rotate-secret:
    post:
      operationId: rotateWebhookSecret
      tags: [webhooks]
      summary: Rotate a webhook's secret
      description: |-
        Returns a new signing secret, which isn't shown again. For 24 hours, requests are signed with both the old and the new secret.

        `X-Hub-Signature-256` holds only one signature, so during a rotation, attempts alternate between the new and the old secret.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: The webhook, with its new secret.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Webhook"}
              example:
                id: "wh_01MAS322AXYD3NG2EZXQ68YZ71"
                cliente_id: 51
                url: "https://app.example/whatsapp"
                events: ["message"]
                headers: {}
                metadata: {}
                ignore: []
                signature: "standard"
                format: "event"
                media: "link"
                timeout_seconds: 0
                enabled: true
                paused: false
                reason: null
                created_at: "2026-12-26T11:51:27.837Z"
                failing_since: null
                last_answer: null
                waiting: 0
                dead: 0
                retrying: 0
                expired: 0
                secret: "whsec_…"
                former_secret_ends: "2026-12-27T11:51:27.948Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /webhooks/{id}/redrive:
    post:
      operationId: redriveWebhook
      tags: [webhooks]
      summary: Retry dead letters
      description: |-
        Queues the webhook's dead letters for delivery, each with a new set of attempts.

        If queuing takes more than 3 seconds, the response has the number so far, and the node continues in the background.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
        - {name: event_id, in: query, description: Queue only this dead letter., schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The number of events queued.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RedriveResult"}, example: {redriven: 0}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /webhooks/{id}/pause:
    post:
      operationId: pauseWebhook
      tags: [webhooks]
      summary: Pause or resume a webhook
      description: |-
        Pauses delivery while events continue to queue. To resume, send `{"paused":false}` or enable the webhook.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/PauseWebhookRequest"}, example: {paused: true}}}
      responses:
        "200":
          description: The updated webhook.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Webhook"}
              example:
                id: "wh_01MAS322AXYD3NG2EZXQ68YZ71"
                cliente_id: 51
                url: "https://app.example/whatsapp"
                events: ["message"]
                headers: {}
                metadata: {}
                ignore: []
                signature: "standard"
                format: "event"
                media: "link"
                timeout_seconds: 0
                enabled: true
                paused: true
                reason: null
                created_at: "2026-12-26T11:51:27.837Z"
                failing_since: null
                last_answer: null
                waiting: 0
                dead: 0
                retrying: 0
                expired: 0
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /webhooks/{id}/attempts:
    get:
      operationId: listWebhookAttempts
      tags: [webhooks]
      summary: List recent attempts
      description: |-
        Returns one account's last 10 successful and 50 failed requests to the endpoint, newest first, and the last request of at least
        the first 500 events that are being retried. A failover clears all but the latter. A webhook for all accounts needs a key for all
        accounts. The request doesn't start the account.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: event_id
          in: query
          description: Lists only this event's attempts, and adds `payloads`. It also needs the `read` scope.
          schema: {type: string, minLength: 1}
      responses:
        "200":
          description: The attempts.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/WebhookAttemptList"}, example: {attempts: []}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /chats/{chat}/deliveries:
    get:
      operationId: listChatDeliveries
      tags: [webhooks]
      summary: List a chat's webhook deliveries
      description: |-
        Returns the deliveries of the chat's latest 1,000 messages that are `retrying` or `dead`. With `message_id`, it returns that
        message's state at every webhook instead. Only a key for all accounts sees the webhooks for all accounts.

        Required scopes: `read` and `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {name: chat, in: path, required: true, description: A phone number or a JID., schema: {$ref: "#/components/schemas/ChatAddress"}}
        - {name: message_id, in: query, description: The ID of a message in the chat., schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The deliveries.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ChatDeliveryList"}, example: {deliveries: []}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /webhooks/{id}/deliveries:
    get:
      operationId: listDeadLetters
      tags: [webhooks]
      summary: List dead letters
      description: |-
        Returns the events that couldn't be delivered and are no longer retried, newest first.

        A queued event that is older than `--webhook-max-age` becomes a dead letter only after the endpoint has been failing for half of
        that time. For example, if you resume a webhook after a long pause and its endpoint is down, you have 12 hours to fix the endpoint.
        A node that restarts during an outage keeps retrying for up to 3 more hours.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
        - {name: state, in: query, description: "`dead` is the only state.", schema: {type: string, enum: [dead]}}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/PageCursor"}
      responses:
        "200":
          description: A page of dead letters.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetterList"}, example: {deliveries: [], next_cursor: null}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /status:
    get:
      operationId: getStatus
      tags: [legacy]
      summary: Get an account's status (legacy)
      description: |-
        Returns the account's state and a recommended action, and starts the account if necessary. Use `GET /session` in new code.

        The request waits up to 2 seconds for an account that has just started or lost its connection, so that a move between nodes doesn't
        look like an outage.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The status.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LegacyStatus"}
              example:
                cliente_id: 51
                connected: true
                state: "READY"
                status: "READY"
                reconnection_attempts: 0
                max_reconnection_attempts: 3
                can_send_messages: true
                needs_qr: false
                is_recoverable: false
                recommended_action: "Session operational - can send messages"
                qr_code_base64: null
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /connect:
    post:
      operationId: connect
      tags: [legacy]
      summary: Connect an account (legacy)
      description: |-
        Starts the account, even if it was stopped. Use `POST /session/start` in new code.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The resulting state.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyConnectResponse"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /disconnect:
    post:
      operationId: disconnect
      tags: [legacy]
      summary: Disconnect an account (legacy)
      description: |-
        Stops the account. Use `POST /session/stop` in new code.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The resulting state.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyConnectResponse"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /api/session-manager/sessions/{instance}:
    get:
      operationId: getHubSession
      tags: [legacy]
      summary: Get a central-hub session (legacy)
      description: |-
        Returns an account in the format of central-hub's client. This request doesn't create the account.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/HubInstance"}
      responses:
        "200":
          description: The session.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyHubSession"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/LegacyNotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /api/session-manager/sessions/{instance}/qr:
    post:
      operationId: getHubQR
      tags: [legacy]
      summary: Get a central-hub QR code (legacy)
      description: |-
        Returns the current QR code, or a new one if it has expired.

        Required scope: `control`.
      parameters:
        - {$ref: "#/components/parameters/HubInstance"}
      responses:
        "200":
          description: The QR code.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyHubQR"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/LegacyNotFound"}
        "409": {$ref: "#/components/responses/LegacyConflict"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /api/whatsapp/{cliente}/status:
    get:
      operationId: getFrontStatus
      tags: [legacy]
      summary: Get a front-end status (legacy)
      description: |-
        Returns an account's state in the format of central-hub's web front-end.

        Required scope: `read`.
      parameters:
        - {name: cliente, in: path, description: The account's ID., required: true, schema: {$ref: "#/components/schemas/AccountID"}}
      responses:
        "200":
          description: The status.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyFrontendStatus"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /keys:
    get:
      operationId: listKeys
      tags: [operator]
      summary: List API keys
      description: |-
        Returns the keys created through the API, in order of name. Keys in a node's key file aren't included.

        Required scope: `operator`.
      parameters:
        - {$ref: "#/components/parameters/PageLimit"}
        - {name: cursor, in: query, description: "The `next_cursor` of the previous page.", schema: {type: string}}
      responses:
        "200":
          description: A page of keys, without their secrets.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/APIKeyList"}
              example:
                keys:
                  - name: "shop"
                    clientes: "51,52"
                    scopes: "read,send"
                    chats: null
                    expires_at: null
                    created_at: "2026-12-26T11:51:28.043Z"
                    last_used_at: null
                next_cursor: null
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: createKey
      tags: [operator]
      summary: Create an API key
      description: |-
        Creates a key that all nodes accept immediately. Save `key` from the response, because it isn't shown again.

        Required scope: `operator`.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CreateKeyRequest"}
            example: {"name": "shop", "clientes": [51, 52], "scopes": ["read", "send"]}
      responses:
        "201":
          description: The key, with its secret.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/APIKey"}
              example:
                name: "shop"
                clientes: "51,52"
                scopes: "read,send"
                chats: null
                expires_at: null
                created_at: "2026-12-26T11:51:28.043Z"
                last_used_at: null
                key: "smk_…"
                app_secret: "85616c70…"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /keys/{name}:
    get:
      operationId: getKeyByName
      tags: [operator]
      summary: Get an API key
      description: |-
        Returns a key with its `dependents`, which would fail if it were revoked.

        Required scope: `operator`.
      parameters:
        - {name: name, in: path, description: The key's name., required: true, schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The key, without its secret.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/APIKey"}
              example:
                name: "shop"
                clientes: "51,52"
                scopes: "read,send"
                chats: null
                expires_at: null
                created_at: "2026-12-26T11:51:28.043Z"
                last_used_at: null
                dependents: [{cliente_id: 51, queued_items: 12, bridges: 1, linking_urls: 0}]
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    patch:
      operationId: changeKey
      tags: [operator]
      summary: Change an API key
      description: |-
        Replaces a key's accounts or scopes. Its queued items, Chatwoot bridges, streams and linking URLs keep working wherever it
        keeps the permission. The first use prevents a rollback to release 1.0.

        If you removed a permission by mistake, give it back, together with the former `default_cliente_id`. Bridges, linking URLs and the
        items that haven't failed yet then work again.

        Required scope: `operator`.
      parameters:
        - {name: name, in: path, description: The key's name., required: true, schema: {type: string, minLength: 1}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ChangeKeyRequest"}
            example: {"clientes": [51, 52]}
      responses:
        "200":
          description: The changed key.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/APIKey"}
              example:
                name: "shop"
                clientes: "51,52"
                scopes: "read,send"
                chats: null
                expires_at: null
                created_at: "2026-12-26T11:51:28.043Z"
                last_used_at: null
                default_cliente_id: 51
                will_fail: {queued_items: 0, bridges: 0, linking_urls: 0}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: deleteKey
      tags: [operator]
      summary: Revoke an API key
      description: |-
        Revokes a key on all nodes within a second and ends its event streams. Webhooks created with the key are kept.

        Required scope: `operator`.
      parameters:
        - {name: name, in: path, description: The key's name., required: true, schema: {type: string, minLength: 1}}
      responses:
        "204":
          description: The key is revoked.
          headers:
            X-Will-Fail:
              description: What depended on the key. The header is absent if that couldn't be counted.
              schema: {type: string}
              example: queued_items=12, bridges=1, linking_urls=0
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /keys/{name}/rotate-secret:
    post:
      operationId: rotateKeySecret
      tags: [operator]
      summary: Rotate an API key's secret
      description: |-
        Returns a new `key` and `app_secret`. Queued items, Chatwoot bridges and linking URLs keep working, so revoke a leaked key
        instead. A registered Cloud API callback keeps the old `app_secret`. The first use prevents a rollback to release 1.0.

        If the response is lost, rotate again. Up to 10 former secrets overlap, and a later rotation can only shorten their time.

        Required scope: `operator`.
      parameters:
        - {name: name, in: path, description: The key's name., required: true, schema: {type: string, minLength: 1}}
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RotateKeyRequest"}
            example: {"overlap_seconds": 3600}
      responses:
        "200":
          description: The key, with its new secret.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/APIKey"}
              example:
                name: "shop"
                clientes: "51,52"
                scopes: "read,send"
                chats: null
                expires_at: null
                created_at: "2026-12-26T11:51:28.043Z"
                last_used_at: null
                key: "smk_…"
                app_secret: "85616c70…"
                former_secret_ends: "2026-12-27T10:00:00.000Z"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /audit:
    get:
      operationId: listActs
      tags: [operator]
      summary: List audit entries
      description: |-
        Returns changes to accounts, webhooks, keys and the cluster from the last 90 days, newest first. These include cancellations,
        pauses, deletions, blocks and changes to opt-outs.

        Required scope: `operator`.
      parameters:
        - {$ref: "#/components/parameters/PageLimit"}
        - {name: cursor, in: query, description: "The `next_cursor` of the previous page.", schema: {type: string}}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
        - {name: key, in: query, description: Return only the entries of the API key with this name., schema: {type: string}}
      responses:
        "200":
          description: A page of audit entries.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AuditEntryList"}
              example:
                acts:
                  - id: "01MAS322H8T524JFQEK8VWXCNV"
                    key: "shop"
                    from: "127.0.0.1"
                    method: "DELETE"
                    path: "/webhooks/wh_01MAS322AXYD3NG2EZXQ68YZ71"
                    cliente_id: 51
                    status: 204
                    request_id: "P3WPA6SQRX-52"
                    node: "node1"
                    at: "2026-12-26T11:51:28.040Z"
                next_cursor: "01MAS322H8T524JFQEK8VWXCNV"
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /owners/{cliente}:
    get:
      operationId: getOwner
      tags: [operator]
      summary: Get an account's owner
      description: |-
        Returns the node that runs the account, and the node that the hash ring assigns it to.

        Required scope: `operator`.
      parameters:
        - {name: cliente, in: path, description: The account's ID., required: true, schema: {$ref: "#/components/schemas/AccountID"}}
      responses:
        "200":
          description: The account's owner.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AccountOwner"}
              example: {"cliente_id": 51, "owner": "node1", "epoch": "1.39", "placement": "node1", "vouched_by": "etcd"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /owners/{cliente}/target:
    put:
      operationId: moveCliente
      tags: [operator]
      summary: Pin an account to a node
      description: |-
        Moves an account to a node and keeps it there, overriding the hash ring, until you remove the pin.

        Required scope: `operator`.
      parameters:
        - {name: cliente, in: path, description: The account's ID., required: true, schema: {$ref: "#/components/schemas/AccountID"}}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MoveAccountRequest"}, example: {node: node2}}}
      responses:
        "200":
          description: The command was accepted.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CommandAccepted"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: leaveCliente
      tags: [operator]
      summary: Unpin an account
      description: |-
        Lets the hash ring place the account again.

        Required scope: `operator`.
      parameters:
        - {name: cliente, in: path, description: The account's ID., required: true, schema: {$ref: "#/components/schemas/AccountID"}}
      responses:
        "200":
          description: The command was accepted.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CommandAccepted"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /drains/{node}:
    put:
      operationId: drainNode
      tags: [operator]
      summary: Drain a node
      description: |-
        Moves a node's accounts to other nodes, and stops it from taking new ones. The drain lasts across restarts, so you can also drain
        a missing node before it returns. If no other node accepts accounts, the node's accounts go offline, and the response has a
        `warning`.

        Required scope: `operator`.
      parameters:
        - {name: node, in: path, description: The node's name., required: true, schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The command was accepted.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CommandAccepted"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: undrainNode
      tags: [operator]
      summary: Undrain a node
      description: |-
        Allows a drained node to run accounts again.

        Required scope: `operator`.
      parameters:
        - {name: node, in: path, description: The node's name., required: true, schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The command was accepted.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CommandAccepted"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /cluster:
    get:
      operationId: getCluster
      tags: [operator]
      summary: Get the cluster's status
      description: |-
        Returns every node with its state and number of accounts, and whether the cluster can lose a machine.

        `recovery.seconds` starts when a `failed` node's process exited, or one `--lease-ttl` before a `lost` node's lease ended. The latter
        is too high if the lease was given up early, and too low if etcd extended it by electing a leader.

        Required scope: `operator`.
      responses:
        "200":
          description: The cluster's status.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /cluster/missing:
    get:
      operationId: listMissingNodes
      tags: [operator]
      summary: List missing nodes
      description: |-
        Returns the nodes that left the cluster without shutting down cleanly. A node stays listed until it returns, is dismissed, or has
        been gone for a day.

        Required scope: `operator`.
      responses:
        "200":
          description: The missing nodes.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/MissingNodeList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /cluster/missing/{node}:
    delete:
      operationId: dismissMissingNode
      tags: [operator]
      summary: Dismiss a missing node
      description: |-
        Stops listing a node that won't return.

        Required scope: `operator`.
      parameters:
        - {name: node, in: path, description: The node's name., required: true, schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The node was dismissed.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CommandAccepted"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /metrics:
    get:
      operationId: getMetrics
      tags: [operator]
      summary: Get metrics
      description: |-
        Returns this node's metrics for Prometheus.

        Required scope: `metrics` or `operator`.
      responses:
        "200": {description: Metrics in the Prometheus text format., content: {text/plain: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /:
    get:
      operationId: showConsole
      tags: [console]
      summary: Open the console
      description: Returns the web console, which shows the cluster and its accounts.
      responses:
        "200": {description: The page., content: {text/html: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401":
          description: The API key is missing or invalid. Browsers get the console, which asks for a key.
          content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}, text/html: {schema: {type: string}}}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /console.js:
    get:
      operationId: getScript
      tags: [console]
      summary: Get the console's script
      description: Returns the console's main JavaScript file.
      security: []
      responses:
        "200": {description: The script., content: {text/javascript: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /console.css:
    get:
      operationId: getStyle
      tags: [console]
      summary: Get the console's style sheet
      description: Returns the console's CSS.
      security: []
      responses:
        "200": {description: The style sheet., content: {text/css: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /console/{file}:
    get:
      operationId: getScriptPart
      tags: [console]
      summary: Get a console module
      description: Returns a JavaScript module or a style sheet of the console. The path may contain slashes.
      security: []
      parameters:
        - {name: file, in: path, description: The file's path., required: true, schema: {type: string}, example: base.css}
      responses:
        "200": {description: The file., content: {text/javascript: {schema: {type: string}}, text/css: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /link:
    get:
      operationId: showLinkPage
      tags: [console]
      summary: Open the hosted linking page
      description: Returns the page that `POST /session/link` links to. The page reads its token from the URL's fragment.
      security: []
      responses:
        "200": {description: The page., content: {text/html: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /link/{file}:
    get:
      operationId: getLinkPagePart
      tags: [console]
      summary: Get an asset of the linking page
      description: Returns a script or style sheet of the hosted linking page.
      security: []
      parameters:
        - {name: file, in: path, description: The file's name., required: true, schema: {type: string}, example: page.js}
      responses:
        "200": {description: The asset., content: {text/javascript: {schema: {type: string}}, text/css: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /link/status:
    get:
      operationId: getLinkPageStatus
      tags: [console]
      summary: Get the state of the linking page
      description: >-
        Used by the hosted linking page. Starts linking the token's account, and returns the current QR code. The response is 410
        `LINK_USED` once the account is linked, and 401 `LINK_EXPIRED` for a token that is unknown, expired or revoked.
      security: [{linkToken: []}]
      responses:
        "200":
          description: What the page should show.
          content: {application/json: {schema: {$ref: "#/components/schemas/LinkPageStatus"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "410": {$ref: "#/components/responses/Gone"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /link/pairing-code:
    post:
      operationId: makeLinkPagePairingCode
      tags: [console]
      summary: Create a pairing code on the linking page
      description: >-
        Used by the hosted linking page. Like `POST /pairing-code`, for the token's account. A token allows 10 requests.
      security: [{linkToken: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PairingCodeRequest"}}}
      responses:
        "200":
          description: The pairing code.
          content: {application/json: {schema: {$ref: "#/components/schemas/PairingCode"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /docs:
    get:
      operationId: showDocs
      tags: [console]
      summary: Open the API reference
      description: Returns an interactive version of this document, where you can try requests.
      security: []
      responses:
        "200": {description: The page., content: {text/html: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /docs/{file}:
    get:
      operationId: getDocsPart
      tags: [console]
      summary: Get an API reference asset
      description: Returns a script or style sheet of the API reference. Large files are compressed with gzip.
      security: []
      parameters:
        - {name: file, in: path, description: The file's name., required: true, schema: {type: string}, example: docs.js}
      responses:
        "200": {description: The asset., content: {text/javascript: {schema: {type: string}}, text/css: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /clients/{file}:
    get:
      operationId: getClientSource
      tags: [console]
      summary: Download a client
      description: Returns the client for Python (`session_manager.py`) or TypeScript (`session-manager.ts`).
      security: []
      parameters:
        - {name: file, in: path, description: The file's name., required: true, schema: {type: string}, example: session_manager.py}
      responses:
        "200": {description: The source code., content: {text/plain: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /manual:
    get:
      operationId: showManual
      tags: [console]
      summary: Open the manual
      description: Returns the manual's table of contents, with a search.
      security: []
      responses:
        "200": {description: The page., content: {text/html: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /manual/{file}:
    get:
      operationId: getManualPart
      tags: [console]
      summary: Get a page of the manual
      description: Returns a page as HTML, as plain text if its name ends in `.md`, or a file that pages use. The path may contain slashes.
      security: []
      parameters:
        - {name: file, in: path, description: The page's path., required: true, schema: {type: string}, example: sending.md}
      responses:
        "200":
          description: The page or file.
          content:
            text/html: {schema: {type: string}}
            text/plain: {schema: {type: string}}
            image/png: {schema: {type: string, format: binary}}
            application/json: {schema: {description: The search's index. Its format may change.}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /llms.txt:
    get:
      operationId: listManualPages
      tags: [console]
      summary: List the manual's pages
      description: Returns a Markdown list with a link to each page's plain text, for AI assistants.
      security: []
      responses:
        "200": {description: The list., content: {text/plain: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /mcp:
    post:
      operationId: sendMCPMessage
      tags: [mcp]
      summary: Send an MCP message
      description: |-
        Takes one JSON-RPC message of the Model Context Protocol (Streamable HTTP, without sessions or batches). `tools/list` describes the
        tools. A tool that fails returns 200, with `isError` in its result. `GET` and `DELETE` return 405.

        Any key can call this route, unless its only scope is `metrics`. It sees only the tools that its scopes `read` and `send` allow.

        A call is limited to 1 MiB, and a send times out after 25 seconds.

        With `--mcp-oauth`, the route also accepts an OAuth access token. The `WWW-Authenticate` header of its 401 then leads to the
        metadata that describes `/oauth/authorize` and `/oauth/token`. A token lasts an hour and works only on this route. Clients must sign
        in again if `--public-url` changes, or the cluster secret that encrypted their tokens is dropped. Nodes store no codes, so a
        caller with the key and the PKCE verifier can redeem one twice within its 60 seconds.
      parameters:
        - name: X-Cliente-Id
          in: header
          description: The account for tool calls without the argument `account`.
          schema: {$ref: "#/components/schemas/AccountIDString"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MCPMessage"}
            example: {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "list_accounts", "arguments": {}}}
      responses:
        "200":
          description: A JSON-RPC response, with either `result` or `error`. Only `subscriptions/listen` gets a stream, which ends at once.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MCPMessage"}
              example: {"jsonrpc": "2.0", "id": 1, "result": {"content": [{"type": "text", "text": "{\"accounts\":[]}"}]}}
            text/event-stream: {schema: {type: string}}
        "202":
          description: The message was a notification, which has no response.
        "400":
          description: The request is invalid. The body is the API's usual error, or a JSON-RPC error.
          content:
            application/json:
              schema: {anyOf: [{$ref: "#/components/schemas/ErrorResponse"}, {$ref: "#/components/schemas/MCPMessage"}]}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The JSON-RPC method is unknown. Only protocol versions from 2026-07-28 on use this status.
          content: {application/json: {schema: {$ref: "#/components/schemas/MCPMessage"}}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /key:
    get:
      operationId: getKey
      tags: [authentication]
      summary: Get the current API key
      description: >-
        Returns the accounts, scopes and chats of the key that made the request. Any key can call this route, unless its only scope is
        `metrics`.
      responses:
        "200":
          description: The key's permissions.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/CurrentKey"}
              example: {"name": "shop", "clientes": "51", "scopes": "read,send", "chats": null, "expires_at": null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /openapi.yaml:
    get:
      operationId: getOpenAPI
      tags: [console]
      summary: Get the OpenAPI document
      description: Returns this document, for the version that the node runs.
      responses:
        "200": {description: The document., content: {application/yaml: {schema: {type: object}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /health:
    get:
      operationId: getHealth
      tags: [probes]
      summary: Check health
      description: Reports the node's name and version, and whether it can reach WhatsApp.
      security: []
      responses:
        "200":
          description: The process is running.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
              example: {"status": "ok", "service": "session-manager", "node": "node1", "version": "1.0.0", "whatsapp": "reachable"}
  /livez:
    get:
      operationId: getLivez
      tags: [probes]
      summary: Check liveness
      description: Succeeds as long as the process can respond. Use it as a liveness probe.
      security: []
      responses:
        "200":
          description: The process is running.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Liveness"}, example: {status: ok}}}
  /readyz:
    get:
      operationId: getReadyz
      tags: [probes]
      summary: Check readiness
      description: Succeeds if the node can serve requests. Use it as a load balancer's health check.
      security: []
      responses:
        "200":
          description: The node is ready.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Readiness"}, example: {status: ready, node: node1}}}
        "503": {$ref: "#/components/responses/Unavailable"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /{id}/messages:
    post:
      operationId: cloudMessages
      tags: [cloud-api]
      summary: Send a message or read receipt
      description: |-
        Sends a message in the Cloud API's format, or marks one as read. The response comes after WhatsApp has accepted the message. The
        opt-out list and `new_chats_per_day` apply as they do to `POST /send`.

        A message ID is `wamid.` followed by WhatsApp's ID in base64, and the plain ID works too. A `user_id` is `ZZ.` followed by the
        digits of the LID, or `ZZ.0` followed by the phone number. With `send_pace_ms`, the request waits up to 20 seconds for its turn.
        Files are converted like those of `POST /send`. A caption on audio or a sticker, content for a second type, or a future `send_at`
        gets error 131009.

        Consecutive button messages share one numbering, up to 100 options, if each follows the previous one within 10 seconds and no reply
        arrives in between. A `cta_url` link is appended to the text. Flows and products get error 131051.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CloudMessageRequest"}
            example: {"messaging_product": "whatsapp", "to": "5491100000001", "type": "text", "text": {"body": "Your order is ready."}}
      responses:
        "200":
          description: The message was sent, or marked as read.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, X-Ignored-Fields: {$ref: "#/components/headers/IgnoredFields"}}
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/CloudSendResponse"}, {$ref: "#/components/schemas/CloudSuccess"}]}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "500": {$ref: "#/components/responses/CloudRejected"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        "504": {$ref: "#/components/responses/CloudRejected"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /{id}/media:
    post:
      operationId: cloudUpload
      tags: [cloud-api]
      summary: Upload a file
      description: |-
        Stores a file for 30 days and returns an ID that messages can refer to.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      requestBody:
        required: true
        content: {multipart/form-data: {schema: {$ref: "#/components/schemas/CloudUploadForm"}}}
      responses:
        "200":
          description: The file's ID.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudUploadResult"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "500": {$ref: "#/components/responses/CloudRejected"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        "504": {$ref: "#/components/responses/CloudRejected"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /{id}/phone_numbers:
    get:
      operationId: cloudNumbers
      tags: [cloud-api]
      summary: List phone numbers
      description: |-
        Returns the account as the only phone number of a business account.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      responses:
        "200":
          description: A list with one phone number.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudPhoneNumberList"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /{id}/message_templates:
    get:
      operationId: cloudTemplates
      tags: [cloud-api]
      summary: List message templates
      description: |-
        Returns the only template, `text`, whose single parameter is the text to send.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      responses:
        "200":
          description: A list with one template.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudTemplateList"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /{id}/subscribed_apps:
    get:
      operationId: cloudApps
      tags: [cloud-api]
      summary: List subscribed apps
      description: |-
        Returns session-manager as the only subscribed app, for setup tools that expect one.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      responses:
        "200":
          description: A list with one app.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudAppList"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: cloudSubscribe
      tags: [cloud-api]
      summary: Subscribe an app
      description: |-
        Sets the account's callback URL if the body has `override_callback_uri`. Otherwise, it succeeds without a change.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/CloudCallback"}}}
      responses:
        "200":
          description: The request succeeded.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudSuccess"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: cloudUnsubscribe
      tags: [cloud-api]
      summary: Unsubscribe an app
      description: |-
        Removes the account's callback URL.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      responses:
        "200":
          description: The request succeeded.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudSuccess"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /{id}:
    get:
      operationId: cloudGet
      tags: [cloud-api]
      summary: Get a phone number or file
      description: |-
        For an account ID, returns the phone number and its status. For a file ID, returns the file's metadata and download URL.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/CloudObjectID"}
      responses:
        "200":
          description: The phone number or the file's metadata.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json: {schema: {oneOf: [{$ref: "#/components/schemas/CloudPhoneNumber"}, {$ref: "#/components/schemas/CloudFile"}]}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "500": {$ref: "#/components/responses/CloudRejected"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        "504": {$ref: "#/components/responses/CloudRejected"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    post:
      operationId: cloudSetUp
      tags: [cloud-api]
      summary: Configure a phone number
      description: |-
        Sets the account's callback URL if `webhook_configuration` has `override_callback_uri`.

        Required scope: `webhooks`.
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/CloudSetUpRequest"}}}
      responses:
        "200":
          description: The request succeeded.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudSuccess"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        5XX: {$ref: "#/components/responses/ProxyError"}
    delete:
      operationId: cloudDeleteFile
      tags: [cloud-api]
      summary: Delete a file
      description: |-
        Deletes an uploaded file, or the cached copy of a received one.

        Required scope: `send`.
      parameters:
        - {$ref: "#/components/parameters/CloudFileID"}
      responses:
        "200":
          description: The request succeeded.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudSuccess"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "500": {$ref: "#/components/responses/CloudRejected"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        "504": {$ref: "#/components/responses/CloudRejected"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /{id}/content:
    get:
      operationId: cloudContent
      tags: [cloud-api]
      summary: Download a file
      description: |-
        Returns the content of an uploaded or received file.

        Required scope: `read`.
      parameters:
        - {$ref: "#/components/parameters/CloudFileID"}
      responses:
        "200":
          description: The file.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/octet-stream: {schema: {type: string, format: binary}}, "*/*": {schema: {type: string, format: binary}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "500": {$ref: "#/components/responses/CloudRejected"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        "504": {$ref: "#/components/responses/CloudRejected"}
        5XX: {$ref: "#/components/responses/ProxyError"}
  /debug_token:
    get:
      operationId: cloudToken
      tags: [cloud-api]
      summary: Inspect an access token
      description: |-
        Describes the caller's API key in the format of Meta's token debugger.

        Required scope: `read`.
      parameters:
        - name: input_token
          in: query
          description: The token to inspect. `is_valid` is `false` unless it is the caller's own key.
          schema: {type: string}
      responses:
        "200":
          description: The token's details.
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudTokenResult"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
        5XX: {$ref: "#/components/responses/ProxyError"}
webhooks:
  event:
    post:
      operationId: receiveEvent
      tags: [events]
      summary: Receive an event
      description: >-
        A node sends this request to the `url` of a webhook whose `format` is `event`. Verify the signature against the raw body, store the
        event, and respond with a 2xx status. An event can arrive more than once.
      security: []
      parameters:
        - name: webhook-id
          in: header
          required: true
          description: The event's `id`. It is the same for every attempt, so use it to drop duplicates.
          schema: {type: string}
        - name: webhook-timestamp
          in: header
          required: true
          description: When this attempt was signed, in Unix seconds.
          schema: {type: string}
        - name: webhook-signature
          in: header
          description: Standard Webhooks signatures, separated by spaces. Absent if the webhook's `signature` is `none`.
          schema: {type: string}
        - name: X-Hub-Signature-256
          in: header
          description: "`sha256=` and the hexadecimal HMAC-SHA256 of the body. Present if the webhook's `signature` is `github`."
          schema: {type: string}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Event"}}}
      responses:
        "2XX": {description: The event is delivered. The response body is ignored.}
        "410": {description: "The webhook is disabled, and its events queue until you enable it."}
        "503": {description: "The event wasn't processed. It is retried quickly, and the request doesn't count as an attempt."}
        default: {description: The attempt failed. The event is retried with backoff.}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An API key as a bearer token.}
    key: {type: apiKey, in: header, name: X-API-Key, description: An API key in its own header.}
    linkToken: {type: http, scheme: bearer, description: The token in the URL of the hosted linking page. It is not an API key.}
  headers:
    IgnoredFields: {description: "Up to 16 request fields that had no effect, separated by commas.", schema: {type: string}}
    IdempotentReplayed:
      description: Present if this is the saved response to an earlier request with the same `Idempotency-Key`.
      schema: {type: string, enum: ["true"]}
    RequestID:
      description: Identifies the request in logs. If you send this header, your value is used.
      required: true
      schema: {type: string, pattern: "^[!-~]{1,128}$"}
    RetryAfter: {description: How many seconds to wait before retrying., required: true, schema: {type: integer, minimum: 1}}
  parameters:
    CountryQuery:
      name: default_country
      in: query
      description: The country of a number that lacks a country code.
      schema: {$ref: "#/components/schemas/DefaultCountry"}
    WithCalls:
      name: calls
      in: query
      description: "`true` lists and counts missed calls like incoming messages, with the `type` `missed_call` or `missed_video_call`."
      schema: {type: boolean, default: false}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: A unique string of your choice. Requests with the same key and body take effect only once. An empty key is ignored.
      schema: {type: string, pattern: "^[!-~]{0,255}$"}
    AccountHeader:
      name: X-Cliente-Id
      in: header
      description: The account's ID. Required, unless the API key covers exactly one account or the node has `--default-cliente`.
      schema: {$ref: "#/components/schemas/AccountIDString"}
      example: "51"
    AccountOrAllHeader:
      name: X-Cliente-Id
      in: header
      description: >-
        The account's ID. If you omit it, the request applies to all accounts with a key for all accounts, and to the key's account with a
        key for exactly one.
      schema: {$ref: "#/components/schemas/AccountIDString"}
    HubInstance:
      name: instance
      in: path
      description: "`sender_` followed by the account's ID."
      required: true
      schema: {type: string, pattern: "^sender_[1-9][0-9]{0,14}$"}
      example: sender_51
    ChannelID:
      name: id
      in: path
      description: The channel's JID.
      required: true
      schema: {type: string, pattern: "^[0-9]{1,20}@newsletter$"}
      example: "120363100000000007@newsletter"
    WebhookID:
      name: id
      in: path
      description: The webhook's ID.
      required: true
      schema: {type: string, minLength: 1}
    BatchTag:
      name: tag
      in: path
      description: The tag of the batch's items, URL-encoded.
      required: true
      schema: {allOf: [{$ref: "#/components/schemas/OutboxTag"}], minLength: 1}
      example: "reminders-12-27"
    OutboxCursor:
      name: cursor
      in: query
      description: The `next_cursor` of the previous page.
      schema: {type: string, pattern: "^(out_[0-9a-z_]{1,60})?$"}
    OutboxRecipient:
      name: to
      in: query
      description: Select only the items for this person or group, however their address was written.
      schema: {$ref: "#/components/schemas/ChatAddress"}
    OutboxSince:
      name: since
      in: query
      description: Select only the items that were added at or after this time.
      schema: {type: string, format: date-time}
    OutboxItemID:
      name: id
      in: path
      description: The item's ID.
      required: true
      schema: {type: string, minLength: 1}
      example: "out_51_65ae1f0c3b2d4"
    QRFormat:
      name: format
      in: query
      description: "`png` returns the image, and `raw` returns the text that it encodes. The default is JSON."
      schema: {type: string, enum: [png, raw]}
    CloudAccountID:
      name: id
      in: path
      description: The account's ID, which serves as both the phone number ID and the business account ID.
      required: true
      schema: {$ref: "#/components/schemas/AccountIDString"}
      example: "51"
    CloudFileID:
      name: id
      in: path
      description: The file's ID.
      required: true
      schema: {type: string, pattern: "^[1-9][0-9]{0,14}[09][0-9]{17}$"}
      example: "51900000000000000007"
    CloudObjectID:
      name: id
      in: path
      description: An account ID or a file ID.
      required: true
      schema: {type: string, pattern: "^[1-9][0-9]{0,14}([09][0-9]{17})?$"}
      example: "51"
    ChatInPath:
      name: chat
      in: path
      description: A phone number with its country code, or a JID.
      required: true
      schema: {$ref: "#/components/schemas/ListedChatAddress"}
      example: "5491100000001"
    LabelID:
      name: id
      in: path
      description: The label's ID.
      required: true
      schema: {type: string, minLength: 1}
      example: "6"
    PageLimit:
      name: limit
      in: query
      description: The maximum number of items per page.
      schema: {type: integer, minimum: 1, maximum: 500, default: 50}
    PageCursor:
      name: cursor
      in: query
      description: The `next_cursor` of the previous page.
      schema: {type: string, pattern: "^[0-9]{0,18}$"}
    LogCursor:
      name: cursor
      in: query
      description: The `next_cursor` of the previous page.
      schema: {type: string, pattern: "^(-?[0-9]{1,19}[.][0-9]{1,19})?$"}
  schemas:
    Account:
      type: object
      description: A WhatsApp account and its connection state.
      required: [cliente_id, state, phone, lid, name, owner, epoch, connected_at, last_error, restriction, desired]
      properties:
        cliente_id: {$ref: "#/components/schemas/AccountID", description: The account's ID.}
        state: {$ref: "#/components/schemas/AccountState"}
        phone:
          type: [string, "null"]
          description: The linked phone number, in digits, or `null` if the account isn't linked.
          pattern: "^[0-9]+$"
        lid: {type: [string, "null"], description: The account's own LID.}
        name: {type: [string, "null"], description: The account's profile name.}
        owner: {type: [string, "null"], description: The node that runs the account.}
        epoch: {type: [string, "null"], description: Identifies the current period of ownership. Treat it as opaque.}
        connected_at: {type: [string, "null"], format: date-time, description: When the account last connected.}
        last_error: {anyOf: [{$ref: "#/components/schemas/AccountError"}, {type: "null"}]}
        restriction: {anyOf: [{$ref: "#/components/schemas/AccountRestriction"}, {type: "null"}]}
        desired:
          type: string
          description: "`stopped` after `POST /session/stop`, until the account is started again."
          enum: [running, stopped]
        suspended: {type: boolean, description: Present and `true` while an operator has suspended the account.}
        last_phone:
          type: string
          description: The number of an account that was unlinked. Present until the account is linked again.
          pattern: "^[0-9]+$"
        phone_seen_at:
          type: string
          format: date-time
          description: When the linked phone last sent something, to within an hour. Absent if that is unknown.
        offline_since: {type: string, format: date-time, description: When a linked account that is offline was last connected.}
        linked_until:
          type: string
          format: date-time
          description: >-
            When WhatsApp is expected to unlink an account that is offline: 30 days after it last showed itself as online.
            WhatsApp also unlinks it once the phone has been offline for 14 days.
        label: {type: [string, "null"], description: "Your own name for the account, of up to 100 characters."}
        banned_until: {type: string, format: date-time, description: "When a temporary ban ends, if WhatsApp has said so."}
        setup: {$ref: "#/components/schemas/AccountSetup"}
    AccountSetup:
      type: object
      description: What an ID that was never linked already has. Present only with `invited=true`.
      required: [settings, api_key, webhook, linking_url, plan]
      properties:
        settings: {type: boolean, description: Whether it has a label or another setting.}
        api_key: {type: boolean, description: Whether an unexpired API key lists it. Keys for all accounts don't count.}
        webhook: {type: boolean, description: Whether it has a webhook of its own.}
        linking_url: {type: boolean, description: Whether it has an unexpired linking URL.}
        plan: {type: boolean, description: Whether it has a plan.}
    AccountDetails:
      description: An account, with its linking progress, queues, webhook health and storage.
      allOf:
        - {$ref: "#/components/schemas/Account"}
        - type: object
          required: [pairing, queue, webhooks]
          properties:
            pairing: {$ref: "#/components/schemas/LinkingProgress"}
            queue: {$ref: "#/components/schemas/AccountQueue"}
            webhooks: {$ref: "#/components/schemas/AccountWebhookHealth"}
            storage: {$ref: "#/components/schemas/AccountStorage"}
            history: {$ref: "#/components/schemas/SessionHistoryPayload"}
            last_gap: {$ref: "#/components/schemas/AccountGap"}
            plan: {$ref: "#/components/schemas/Plan"}
            retention_seconds: {type: integer, description: "How long messages are kept after they are stored. 0 means forever."}
    AccountGap:
      type: object
      description: The time between the last unlink and the next link of the same number. Absent if there was none.
      required: [from, to, state, messages]
      properties:
        from: {type: string, format: date-time, description: When the account stopped receiving messages.}
        to: {type: string, format: date-time, description: When it was linked again.}
        state: {type: string, enum: [recovering, recovered, incomplete, skipped], description: Whether its messages were recovered.}
        messages: {type: integer, description: "How many messages were recovered, including the account's own."}
    AccountError:
      type: object
      description: The most recent reason why the account couldn't connect or was unlinked.
      required: [code, message]
      properties:
        code: {type: string}
        message: {type: string}
    AccountID: {type: integer, description: "An account's ID: a positive integer that you choose.", minimum: 1, maximum: 9007199254740991}
    AccountIDString:
      type: string
      description: An account's ID in decimal digits, at most 9007199254740991.
      pattern: "^0*[1-9][0-9]{0,14}$"
    AccountList:
      type: object
      required: [sessions, next_cursor]
      properties:
        sessions: {type: array, items: {$ref: "#/components/schemas/Account"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    AccountOwner:
      type: object
      required: [cliente_id, owner, epoch, placement, vouched_by]
      properties:
        cliente_id: {$ref: "#/components/schemas/AccountID", description: The account's ID.}
        owner: {type: [string, "null"], description: "The node that runs the account, or `null` if none does."}
        epoch: {type: [string, "null"]}
        placement: {type: [string, "null"], description: The node that the hash ring assigns the account to.}
        vouched_by:
          type: [string, "null"]
          description: "What confirms the ownership: `etcd`, or the database (`store`) while etcd is unreachable."
          enum: [etcd, store, null]
    AccountQueue:
      type: object
      description: The account's backlog. Counts are capped at 10,000.
      required: [events, sends]
      properties:
        events: {type: integer, description: Undelivered events. Each counts once for every enabled or paused webhook., minimum: 0}
        sends: {type: integer, description: Messages that WhatsApp hasn't acknowledged yet., minimum: 0}
    AccountRestriction:
      type: object
      description: >-
        A ban or lock with no known end. `POST /session/restart` clears this record and tries again. Temporary bans appear in `last_error`
        and `banned_until` instead.
      required: [code, reason, since]
      properties:
        code: {type: integer, description: WhatsApp's error code.}
        reason: {type: string}
        since: {type: [string, "null"], format: date-time}
    AccountSettings:
      type: object
      required: [proxy, device_name, reject_calls, reject_calls_text, mark_read, send_pace_ms, history]
      properties:
        # generated: settings
        proxy:
          type: [string, "null"]
          description: >-
            The proxy for connections to WhatsApp, from the next login: `socks5://` or `http://`, then optionally `USER:PASSWORD@`, then
            `HOST:PORT`. Responses mask the password. `null` uses the node's `--proxy`. Defaults to `null`.
        device_name:
          type: [string, "null"]
          description: >-
            The name in the phone's list of linked devices. Applies from the next link, with a new QR code. Defaults to `null`.
        reject_calls:
          type: boolean
          description: >-
            Rejects incoming calls with a busy signal. Defaults to `false`.
        reject_calls_text:
          type: string
          description: >-
            A message for callers that `reject_calls` rejected, unless it is empty. Each gets it at most once an hour. Defaults to `""`.
        mark_read:
          type: boolean
          description: >-
            Marks incoming messages as read. Defaults to `false`.
        send_pace_ms:
          type: integer
          minimum: 0
          maximum: 3600000
          description: >-
            The minimum time between messages, in milliseconds, plus up to 50% jitter. An early send gets 429 `RATE_LIMITED`, or waits if it
            has `Prefer: wait=SECONDS`. A retry of a message that may have been sent doesn't wait. Defaults to `0`.
        history:
          type: string
          enum: [none, recent, full]
          description: >-
            `recent` or `full` imports the phone's messages at the next link. Defaults to `"none"`.
        label:
          type: [string, "null"]
          description: >-
            Your name for the account. It is returned with the account and in lists. Defaults to `null`.
        link_previews:
          type: boolean
          description: >-
            Adds a link preview to Cloud API texts that have `preview_url`. `POST /send` uses its own `link_preview` field. Defaults to
            `false`.
        pause_bot_minutes:
          type: integer
          minimum: 0
          maximum: 43200
          description: >-
            How long a message from the phone, or with `by_person`, pauses the bot in its private chat. With 0, no message does. Defaults to
            `0`.
        bot_turns_per_hour:
          type: integer
          minimum: 0
          maximum: 1000
          description: >-
            How often a bot may answer in one chat within an hour before the chat needs a person. With 0, there is no limit. Defaults to
            `0`.
        keep_active:
          type: boolean
          description: >-
            Goes online for five minutes a day, so that the account stays linked. Defaults to `true`.
        expected_phone:
          type: [string, "null"]
          description: >-
            The only number that the next link accepts, with its country code. `null` allows any. Defaults to `null`.
        outbox_pace_ms:
          type: integer
          minimum: 0
          maximum: 3600000
          description: >-
            The minimum time between messages from the outbox, in milliseconds, plus up to 50% jitter. A lower value applies immediately.
            `send_pace_ms` also applies. Defaults to `3000`.
        sending_hours:
          anyOf: [{$ref: "#/components/schemas/SendingHours"}, {type: "null"}]
          description: >-
            The daily window in which the outbox sends, such as
            `{"from":"09:00","to":"20:00","timezone":"Europe/Madrid","days":["mon","tue"]}`. If `to` is earlier than `from`, the window ends
            on the next day. `days` is optional, and names the days on which it opens. An update replaces the whole object. `null` allows
            any time. Defaults to `null`.
        new_chats_per_day:
          type: [integer, "null"]
          minimum: 1
          maximum: 100000
          description: >-
            The maximum number of new chats that the account starts in any 24 hours. Beyond it, `POST /send` gets 429 `NEW_CHAT_LIMIT` and
            the outbox waits. `null` or `0` means no limit. Defaults to `null`.
        opt_out_keywords:
          type: array
          maxItems: 50
          items: {type: string}
          description: >-
            Words or phrases of up to 50 characters. A private message that is just one of them, ignoring case, accents, spaces, punctuation
            and emoji, adds its sender to the opt-out list. A keyword without letters or digits matches the same symbols, in any skin tone.
            Defaults to `[]`.
        opt_in_keywords:
          type: array
          maxItems: 50
          items: {type: string}
          description: >-
            Like `opt_out_keywords`, but removes the sender from the opt-out list. A keyword can't be in both lists. Defaults to `[]`.
        opt_out_reply:
          type: string
          description: >-
            A message that is sent once to a person who opts out with a keyword, unless it is empty. Defaults to `""`.
        reply_after_opt_out:
          type: boolean
          description: >-
            Lets a person answer someone who writes again after opting out, with `by_person`. Defaults to `false`.
        recover_missed:
          type: boolean
          description: >-
            Recovers the messages from while the account was unlinked, when the same number is linked again. Defaults to `true`.
        ignore_groups:
          type: boolean
          description: >-
            Acknowledges incoming group messages without storing or delivering them. Defaults to `false`.
        transcription:
          type: string
          enum: ["off", auto, af, am, ar, as, az, ba, be, bg, bn, bo, br, bs, ca, cs, cy, da, de, el, en, es, et, eu, fa, fi, fo, fr, gl,
            gu, ha, he, hi, hr, ht, hu, hy, id, is, it, ja, ka, kk, km, kn, ko, la, lb, ln, lo, lt, lv, mg, mi, mk, ml, mn, mr, ms,
            mt, my, ne, nl, nn, "no", oc, pa, pl, ps, pt, ro, ru, sa, sd, si, sk, sl, sn, so, sq, sr, su, sv, sw, ta, te, tg, th,
            tk, tl, tr, tt, uk, ur, uz, vi, yi, yo, zh]
          description: >-
            `auto`, or a language code such as `es`, lets callers get voice notes as text. Defaults to `"off"`.
        # end: settings
        warning:
          type: string
          description: >-
            Names a keyword that looks like a list, or says that a full import won't be kept or that the node has no transcription
            provider. Only an update returns it.
    AccountState:
      type: string
      description: An account's connection state. Only `READY` can send messages.
      enum: [NOT_INITIALIZED, INITIALIZING, RECONNECTING, READY, QR_REQUIRED, AUTH_FAILURE, DISCONNECTED_RECOVERABLE, DISCONNECTED_LOGOUT,
        DISCONNECTED_BANNED, ERROR]
    AccountStorage:
      type: object
      description: How much the account stores in the database, as last measured by the node that responds.
      required: [used_bytes, limit_bytes, full, measured_at]
      properties:
        used_bytes: {type: [integer, "null"], description: "The account's usage, or `null` until it has been measured.", minimum: 0}
        limit_bytes: {type: [integer, "null"], description: "The value of `--account-storage`, or `null` without a limit.", minimum: 1}
        full: {type: boolean, description: Whether sends and new outbox items other than replies get `ACCOUNT_STORAGE_FULL`.}
        measured_at: {type: [string, "null"], format: date-time, description: When the usage was measured.}
    AccountWebhookHealth:
      type: object
      description: The health of the account's webhooks. Counts are capped at 10,000.
      required: [disabled, dead]
      properties:
        disabled: {type: integer, description: The number of disabled webhooks., minimum: 0}
        dead: {type: integer, description: The number of dead letters., minimum: 0}
        has_bot: {type: boolean, description: Present if a webhook has `unless_bot_paused`.}
    AlbumFormItem:
      type: object
      description: An image or video in an album. An item without `file` gets the next uploaded part of `files`.
      additionalProperties: false
      required: [type]
      properties:
        type: {type: string, enum: [image, video]}
        file: {$ref: "#/components/schemas/AlbumItemFile"}
        caption: {type: [string, "null"], maxLength: 65536}
    AlbumItem:
      type: object
      description: An image or video in an album.
      additionalProperties: false
      required: [type, file]
      properties:
        type: {type: string, enum: [image, video]}
        file: {$ref: "#/components/schemas/AlbumItemFile"}
        caption: {type: [string, "null"], maxLength: 65536}
    AlbumItemFile:
      description: The item's file. The files that are included in one request can have up to 100 MB in total by default (`--media-max`).
      anyOf:
        - {$ref: "#/components/schemas/FileURL"}
        - {$ref: "#/components/schemas/FileData"}
        - {$ref: "#/components/schemas/FileFromMessage"}
        - {$ref: "#/components/schemas/FileFromMediaID"}
    AnyErrorResponse:
      description: An error from a legacy route, in either shape.
      oneOf: [{$ref: "#/components/schemas/ErrorResponse"}, {$ref: "#/components/schemas/LegacyErrorResponse"}]
    APIKey:
      type: object
      required: [name, clientes, scopes, expires_at, created_at, last_used_at]
      properties:
        name: {type: string}
        clientes: {type: string, description: "The key's account IDs, separated by commas, or `*` for all accounts."}
        scopes: {type: string, description: "The key's scopes, separated by commas."}
        chats: {$ref: "#/components/schemas/KeyChats"}
        expires_at: {type: [string, "null"], format: date-time}
        created_at: {type: [string, "null"], format: date-time}
        last_used_at: {type: [string, "null"], format: date-time}
        key: {type: string, description: The secret key. It is returned only when the key is created or rotated.}
        app_secret:
          type: string
          description: >-
            The secret that signs callbacks which this key sets through the Cloud API routes. It is returned together with `key`.
        default_cliente_id:
          $ref: "#/components/schemas/AccountID"
          description: The account of requests without `X-Cliente-Id`, if the key has several accounts and a default.
        former_secret_ends: {type: string, format: date-time, description: "When the last former secret ends, if one still works."}
        dependents:
          type: array
          description: What acts on behalf of the key, by account. Only `GET /keys/{name}` returns it.
          items: {$ref: "#/components/schemas/KeyDependents"}
        will_fail:
          $ref: "#/components/schemas/KeyDependents"
          description: After a change, what the key no longer permits. It is absent if that couldn't be counted.
        warning:
          type: string
          description: Present if a new key has no effect because the node doesn't require keys, or if a change removed its default account.
    APIKeyList:
      type: object
      required: [keys, next_cursor]
      properties:
        keys: {type: array, items: {$ref: "#/components/schemas/APIKey"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    AppSecret:
      type: [string, "null"]
      description: "For the `cloud` format only: the app secret that your software already uses. By default, a new one is generated."
      minLength: 16
      maxLength: 256
      pattern: "^\\S(.*\\S)?$"
    AuditEntry:
      type: object
      required: [id, at, key, from, method, path, status, request_id, node]
      properties:
        id: {type: string}
        at: {type: string, format: date-time}
        key: {type: string, description: The name of the API key that made the request.}
        from: {type: string, description: The caller's IP address.}
        method: {type: string, description: "The request's method, or `COMMAND` if `path` is `accept-backup`, `resume` or `end-rollback`."}
        path: {type: string}
        cliente_id: {type: integer, description: The account's ID.}
        status: {type: integer, description: The response's HTTP status.}
        request_id: {type: string}
        node: {type: string}
        chat: {type: string, description: "The last four digits of the request's `chat` or `to`, as in `*0001`."}
        tag: {type: string, description: "The batch's tag, with long numbers shortened to their last four digits."}
        changed:
          type: array
          description: The names of the settings that changed, `expires_at` for a batch, or the feature that caused `end-rollback`.
          items: {type: string}
        paused: {type: boolean, description: Whether the request paused or resumed a batch.}
    AuditEntryList:
      type: object
      required: [acts, next_cursor]
      properties:
        acts: {type: array, items: {$ref: "#/components/schemas/AuditEntry"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    Base64URL: {type: string, pattern: "^([A-Za-z0-9_-]{4})*[A-Za-z0-9_-]{2,4}={0,2}$"}
    Blocklist:
      type: object
      required: [contacts]
      properties: {contacts: {type: array, items: {$ref: "#/components/schemas/Person"}}}
    ChangeKeyRequest:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        clientes:
          description: The accounts that the key can access, as an array or a comma-separated string, or `*` for all accounts.
          anyOf:
            - type: array
              minItems: 1
              items: {anyOf: [{$ref: "#/components/schemas/AccountID"}, {$ref: "#/components/schemas/AccountIDString"}]}
            - {type: array, minItems: 1, maxItems: 1, items: {type: string, pattern: "^[*]$"}}
            - {type: string, pattern: "^([*]|[1-9][0-9]{0,14}(,[1-9][0-9]{0,14})*)$"}
            - {type: "null"}
        scopes:
          description: The key's scopes, as an array or a comma-separated string. `operator` requires a key for all accounts.
          anyOf:
            - {type: array, minItems: 1, items: {$ref: "#/components/schemas/Scope"}}
            - {type: string, pattern: "^(read|send|control|webhooks|operator|metrics)(,(read|send|control|webhooks|operator|metrics))*$"}
            - {type: "null"}
        default_cliente_id:
          description: >-
            One of the key's accounts, for requests without `X-Cliente-Id`, or `null` for none. Without this field, a key for one account
            that gains more keeps the first as its default, until it loses that account.
          anyOf: [{$ref: "#/components/schemas/AccountID"}, {$ref: "#/components/schemas/AccountIDString"}, {type: "null"}]
    DefaultCountry:
      type: string
      description: >-
        The country in which to read the recipient's number, such as `AR`, `ARG` or `+54`. A number that starts with `+` or `00` is read as
        it is. Digits that may be a national number or a foreign mobile get 400, unless they are punctuated as a national number.
    ByPerson:
      type: [boolean, "null"]
      description: >-
        Whether a person wrote the message. Its `origin` is then `person`, unless it has `send_at`. In the outbox, a person's reply to a
        private message of the last 24 hours goes first and ignores the sending hours, unless it has `send_at` or `tag`.
    KeyDependents:
      type: object
      required: [queued_items, bridges, linking_urls]
      properties:
        cliente_id: {$ref: "#/components/schemas/AccountID", description: The account. It is absent from a total.}
        queued_items: {type: integer, description: Queued outbox items. They need the scope `send`.}
        bridges: {type: integer, description: Chatwoot bridges. Their agents' messages need the scope `send`.}
        linking_urls: {type: integer, description: Unused linking URLs. They need the scope `control`.}
    Markdown:
      type: [boolean, "null"]
      description: Whether to convert the text or the captions from Markdown to WhatsApp's formatting.
    RotateKeyRequest:
      type: object
      additionalProperties: false
      properties:
        overlap_seconds:
          type: [integer, "null"]
          description: How long the key's former secrets keep working at most. The default is 24 hours.
          minimum: 0
          maximum: 2592000
    UnlessBotPaused:
      type: [boolean, "null"]
      description: Whether to reject the message with 409 `BOT_PAUSED` if the bot is paused in the chat. Only for `POST /send`.
    BotPauseRequest:
      type: object
      additionalProperties: false
      required: [minutes]
      properties:
        minutes: {type: integer, minimum: 1, maximum: 43200}
        needs_person:
          type: [boolean, "null"]
          description: Whether to mark the chat until a person writes or hands it back. `false` doesn't remove an earlier mark.
    BotPause:
      type: object
      required: [bot_paused_until]
      properties:
        bot_paused_until: {type: string, format: date-time}
        needs_person_since: {type: string, format: date-time, description: Present only while the chat needs a person.}
    S3Access:
      type: object
      description: The access key of a webhook with the `s3` format, without its secret.
      required: [key_id]
      properties:
        key_id: {type: string, description: The ID of the access key.}
        region: {type: string, description: Absent if it is the default.}
    S3Settings:
      type: [object, "null"]
      description: >-
        For the `s3` format only, which copies files to the bucket at `url` and also needs the `read` scope. The node writes a test object
        before it responds. A new webhook needs `key_id` and `secret`, and a change of `url` or `headers` needs `secret` again. The first
        use prevents a rollback to release 1.0.
      additionalProperties: false
      properties:
        key_id: {type: [string, "null"], description: The ID of an access key that may write objects., maxLength: 256}
        secret: {type: [string, "null"], description: The key's secret. It is never returned., maxLength: 256}
        region: {type: [string, "null"], description: "By default, the one that the URL or the bucket names, or `us-east-1`.", maxLength: 64}
    ChatwootEvent: {type: object, description: An event in Chatwoot's format.}
    ChatwootReceipt:
      type: object
      required: [ok]
      properties: {ok: {type: boolean}}
    ChatwootInbox:
      type: object
      description: The inbox of a webhook with the `chatwoot` format.
      required: [account_id, inbox_id]
      properties:
        account_id: {type: integer}
        inbox_id: {type: integer}
        history_messages: {type: integer, description: Absent if it is 0.}
        mark_read: {type: boolean, description: Absent if it is off.}
        resume_bot: {type: boolean, description: Absent if it is off.}
        language: {type: string, description: "Absent if none was chosen, which means `en`."}
    ChatwootSettings:
      type: [object, "null"]
      description: >-
        For the `chatwoot` format only, which also needs the `send` scope. The node connects the inbox before it responds. A new bridge
        needs `account_id` and `token`, and a new `url` needs `token` again.
      additionalProperties: false
      properties:
        account_id: {type: [integer, "null"], description: The account in Chatwoot., minimum: 1}
        token: {type: [string, "null"], description: The access token of an administrator. It is never returned., maxLength: 1024}
        inbox_id: {type: [integer, "null"], description: "An API inbox. Without it, a new inbox is created.", minimum: 1}
        replace: {type: [boolean, "null"], description: Whether to take over an inbox that calls another program.}
        history_messages:
          type: [integer, "null"]
          description: How many earlier messages a private note shows when a person first writes. More than 0 needs the `read` scope.
          minimum: 0
          maximum: 200
        mark_read: {type: [boolean, "null"], description: Whether an agent's answer sends read receipts.}
        resume_bot: {type: [boolean, "null"], description: Whether resolving a conversation hands its chat back to the bot.}
        language:
          type: [string, "null"]
          enum: [en, es, pt, null]
          description: The language of the notes and the causes of failures that agents see. A new bridge uses `en` by default.
    WebhookGroups:
      type: [string, "null"]
      enum: [all, addressed, null]
      description: |
        With `addressed`, the webhook gets a group's messages, edits and reactions only if they mention the account or refer to one of its
        messages. Responses omit the default, `all`.
    WebhookBurst:
      type: [object, "null"]
      description: >-
        Joins the messages that a person writes in quick succession. The webhook then gets `message.burst` in place of `message`. `null`
        turns this off. It requires the format `event`.
      additionalProperties: false
      properties:
        quiet_seconds: {type: [integer, "null"], description: The silence that ends a burst. The default is 3., minimum: 1, maximum: 300}
        max_seconds:
          type: [integer, "null"]
          description: The longest that a burst lasts, at least `quiet_seconds`. The default is 20.
          minimum: 1
          maximum: 300
    CallbackData:
      type: [string, "null"]
      description: Your own reference. It is repeated in the message's `message.sent` and `message.ack` events.
      maxLength: 512
    Chat:
      type: object
      required: [chat, phone, lid, name, is_group, last_message, unread]
      properties:
        chat: {type: string, description: "The address to pass as `to` in `POST /send`."}
        phone: {type: [string, "null"], description: "The person's number, in digits. `null` for a group, or if the number is unknown."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        name:
          type: [string, "null"]
          description: >-
            The name from the address book, or else the person's profile name. For a group, its subject.
        is_group: {type: boolean}
        account_phone:
          type: string
          description: Present only if the last message belongs to a number that the account was linked to before. That number, in digits.
        last_message: {$ref: "#/components/schemas/ChatMessage"}
        missed_call_at: {type: string, format: date-time, description: "When the person's last missed call ended, if one is stored."}
        bot_paused_until: {type: string, format: date-time, description: Present only while the bot is paused. The end of the pause.}
        needs_person_since: {type: string, format: date-time, description: Present only while the chat needs a person.}
        unread:
          type: integer
          description: >-
            The number of incoming messages since the account last read, wrote or reacted in the chat, up to 2,000. With the
            `mark_read` setting, only missed calls count. Messages with `auto_reply` or the origin `outbox` or `automatic` don't reset it.
          minimum: 0
    ChatSettings:
      type: object
      required: [chat, phone, lid, archived, pinned, muted_until, unread, disappearing_seconds, labels]
      properties:
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        phone: {type: [string, "null"], description: "The person's number, or `null` for a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` for a group or if it is unknown."}
        archived: {type: boolean, description: Whether the chat is archived.}
        pinned: {type: boolean, description: Whether the chat is pinned to the top of the list.}
        muted_until: {type: [string, "null"], description: "When the mute ends: a time, `forever`, or `null` if the chat isn't muted."}
        unread: {type: boolean, description: Whether the chat is marked as unread. Unread messages don't set this.}
        disappearing_seconds: {type: integer, description: The timer for disappearing messages. `0` means off or unknown.}
        labels: {type: array, items: {$ref: "#/components/schemas/Label"}}
        bot_paused_until: {type: string, format: date-time, description: Present only while the bot is paused. The end of the pause.}
        needs_person_since: {type: string, format: date-time, description: Present only while the chat needs a person.}
    UpdateChatRequest:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        archived: {type: boolean, description: Archiving a chat also unpins it.}
        pinned: {type: boolean, description: Pinning a chat also unarchives it.}
        muted_until:
          description: A future time, `forever`, or `null` to unmute the chat.
          anyOf: [{type: string, format: date-time}, {type: string, const: forever}, {type: "null"}]
        unread: {type: boolean, description: "Marks the chat as unread or as read, without sending read receipts."}
        disappearing_seconds:
          type: integer
          description: The timer for disappearing messages, which applies to everyone in the chat. `0` means off.
          enum: [0, 86400, 604800, 7776000]
    StarMessageRequest:
      type: object
      additionalProperties: false
      required: [chat]
      properties:
        chat: {$ref: "#/components/schemas/Recipient"}
        sender:
          $ref: "#/components/schemas/PersonAddress"
          description: The message's sender. Required if the message is no longer stored.
    SavedName:
      type: string
      description: One line of text that isn't blank. Spaces around it are removed.
      minLength: 1
      maxLength: 100
      pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]*[^\\s\\x00-\\x1f\\x7f-\\x9f][^\\x00-\\x1f\\x7f-\\x9f]*$"
    SaveContactRequest:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {$ref: "#/components/schemas/SavedName"}
    SavedContact:
      type: object
      required: [phone, lid, jid, name]
      properties:
        phone: {type: string, description: The number in the form that WhatsApp uses.}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        jid: {type: string, description: The address to send messages to.}
        name: {type: string, description: The name in the address book.}
    Label:
      type: object
      required: [id, name, color]
      properties:
        id: {type: string, description: The label's ID.}
        name: {type: string, description: The label's name.}
        color: {type: integer, description: An index into the app's palette of 20 colors.}
    LabelList:
      type: object
      required: [labels, next_cursor]
      properties:
        labels: {type: array, items: {$ref: "#/components/schemas/Label"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` of the next page, or `null` on the last page."}
    CreateLabelRequest:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {$ref: "#/components/schemas/SavedName"}
        color: {type: integer, description: "An index into the app's palette. Defaults to the first unused color.", minimum: 0, maximum: 19}
    UpdateLabelRequest:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        name: {$ref: "#/components/schemas/SavedName"}
        color: {type: integer, description: "An index into the app's palette.", minimum: 0, maximum: 19}
    LabeledChat:
      type: object
      required: [chat, phone, lid]
      properties:
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        phone: {type: [string, "null"], description: "The person's number, or `null` for a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` for a group or if it is unknown."}
    LabeledChatList:
      type: object
      required: [chats, next_cursor]
      properties:
        chats: {type: array, items: {$ref: "#/components/schemas/LabeledChat"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` of the next page, or `null` on the last page."}
    Channel:
      type: object
      required: [id, name, description, invite_url, picture_url, followers, verified, state, reactions, role, created_at]
      properties:
        id: {type: string, description: "The channel's JID, which you can pass as `to`."}
        name: {type: string}
        description: {type: [string, "null"]}
        invite_url: {type: [string, "null"], description: The link with which people find the channel.}
        picture_url: {type: [string, "null"], description: A temporary URL at WhatsApp. Don't send your API key to it.}
        followers: {type: integer, description: "The number of followers, or 0 if WhatsApp doesn't report it."}
        verified: {type: boolean}
        state: {type: [string, "null"], description: "`active`, `suspended` or `geosuspended`."}
        reactions: {type: [string, "null"], description: "Which reactions are allowed: `all`, `basic`, `blocklist` or `none`."}
        role:
          type: [string, "null"]
          description: "The account's role: `owner`, `admin`, `follower` or `guest`. `null` if the channel was looked up by its link."
        created_at: {type: [string, "null"], format: date-time}
    ChannelList:
      type: object
      required: [channels, next_cursor]
      properties:
        channels: {type: array, items: {$ref: "#/components/schemas/Channel"}}
        next_cursor: {type: [string, "null"]}
    ChannelPostHeader:
      type: object
      required: [id, server_id, chat, type, file_url, timestamp]
      properties:
        id: {type: string, description: The post's message ID.}
        server_id: {type: integer, description: The post's number in its channel. Later posts have higher numbers. Reactions need it.}
        chat: {type: string, description: The channel's JID.}
        type: {type: string, description: "The type of content, as in `message`."}
        file_url:
          type: [string, "null"]
          description: A temporary URL of the post's file at WhatsApp. Don't send your API key to it. `media.url` is always `null`.
        timestamp: {type: string, format: date-time, description: When the post was published.}
    ChannelPost:
      allOf:
        - {$ref: "#/components/schemas/ChannelPostHeader"}
        - {$ref: "#/components/schemas/MessageContent"}
        - type: object
          required: [views, reactions]
          properties:
            views: {type: integer, description: "How often the post was viewed, or 0 if WhatsApp doesn't report it."}
            reactions: {type: object, additionalProperties: {type: integer}, description: The number of reactions for each emoji.}
    ChannelPostList:
      type: object
      required: [messages, next_cursor]
      properties:
        messages: {type: array, items: {$ref: "#/components/schemas/ChannelPost"}}
        next_cursor: {type: [string, "null"]}
    CreateChannelRequest:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string, description: The channel's name. Spaces around it are removed., minLength: 1, maxLength: 100}
        description: {type: [string, "null"], maxLength: 2048}
    ChatOrChannelAddress:
      type: string
      description: A phone number with its country code, or the JID of a person, a group or a channel.
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid|([0-9]{1,40}|[0-9]{1,20}-[0-9]{1,19})@g[.]us|[0-9]{1,20}@newsletter)$"
    RecipientOrChannel:
      type: [string, integer]
      description: >-
        A phone number with its country code, or the JID of a person, a group or a channel. Numbers can contain spaces, hyphens, periods
        and parentheses.
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid|([0-9]{1,40}|[0-9]{1,20}-[0-9]{1,19})@g[.]us|[0-9]{1,20}@newsletter|[(0][0-9 ().-]{4,24})$"
      minimum: 10000
      maximum: 999999999999999
    ChatAddress:
      type: string
      description: >-
        A phone number with its country code, or the JID of a person or a group. Numbers can contain spaces, hyphens, periods and
        parentheses.
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid|([0-9]{1,40}|[0-9]{1,20}-[0-9]{1,19})@g[.]us)$"
    ListedChatAddress:
      type: string
      description: A phone number with its country code, or the JID of a person, a group, WhatsApp itself or one of its bots.
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid|([0-9]{1,40}|[0-9]{1,20}-[0-9]{1,19})@g[.]us|0@s[.]whatsapp[.]net|[0-9]{1,20}@bot)$"
    ChatList:
      type: object
      required: [chats, next_cursor]
      properties:
        chats: {type: array, items: {$ref: "#/components/schemas/Chat"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
        indexing: {type: boolean, description: "Present and `true` while older messages are missing, because they are still being indexed."}
    ChatMessage:
      type: object
      description: The payload of a `message`, `message.sent` or `message.undecryptable` event, with later changes and delivery status.
      required: [id, chat, from, from_me, phone, lid, name, is_group, text, caption, timestamp, edited, revoked, reactions, ack, ack_name]
      properties:
        id: {type: string, description: The message's ID.}
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        from: {type: string, description: The sender's JID.}
        from_me: {type: boolean, description: Whether the account sent the message.}
        account_phone: {type: string, description: "The account's own number, in digits. Events from early releases lack it."}
        phone:
          type: [string, "null"]
          description: The sender's number, or the recipient's if `from_me` is true. `null` if it is hidden, or if the recipient is a group.
        lid: {type: [string, "null"], description: "The same person's LID, or `null` if it is unknown."}
        name: {type: [string, "null"], description: "The sender's profile name, which the sender chooses."}
        is_group: {type: boolean, description: Whether the chat is a group.}
        timestamp: {type: string, format: date-time, description: When the message was sent.}
        offline: {type: boolean, description: Whether the message arrived late because the account was offline.}
        history: {type: boolean, description: "`true` if the message was imported from the phone's chat history, at linking or on request."}
        bot_paused_until: {type: string, format: date-time, description: "The end of the pause, if this arrived while the bot was paused."}
        full_history: {type: boolean, description: "`true` if imported at linking, with `history` at `full` or after events expired."}
        missed: {type: boolean, description: "`true` if it was written while the account was unlinked, and recovered from the phone."}
        history_ack: {type: integer, description: "The `ack` of the account's message when it was imported, if it had been delivered."}
        auto_reply: {type: boolean, description: "`true` if its timing suggests the phone's greeting or away message, not a person."}
        broadcast: {type: boolean, description: "`true` if the phone sent it to a broadcast list. Each recipient's copy has the same `id`."}
        source:
          $ref: "#/components/schemas/MessageSource"
          description: Where the account's own message came from. Reactions, edits, deletions, pins and votes made on the phone can lack it.
        origin:
          $ref: "#/components/schemas/MessageOrigin"
          description: Who sent the account's own message.
        sent_by: {type: string, description: "The name of the API key that sent the message. Keys that are limited to chats don't see it."}
        callback_data: {type: string, description: "The `callback_data` of the request that sent the message."}
        reason: {type: string, description: "Why the content is missing, in words."}
        text: {type: [string, "null"], description: "The text. `null` if the message has a file, in which case the text is in `caption`."}
        caption: {type: [string, "null"], description: The text that accompanies a file or a location.}
        reply_to:
          oneOf: [{$ref: "#/components/schemas/QuotedMessage"}, {type: "null"}]
          description: The message that this one replies to.
        mentions:
          type: array
          items: {type: string}
          description: The JIDs of the people mentioned, or `all` for a whole group. The text has `@` followed by the same digits.
        media: {oneOf: [{$ref: "#/components/schemas/MessageMedia"}, {type: "null"}], description: The attached file.}
        location: {$ref: "#/components/schemas/MessageLocation", description: A place on the map.}
        contacts: {type: array, items: {$ref: "#/components/schemas/MessageContact"}, description: Contact cards.}
        poll: {$ref: "#/components/schemas/MessagePoll", description: A poll.}
        choice:
          $ref: "#/components/schemas/SelectedChoice"
          description: The option that the sender tapped, or named in a text reply to your `choices`.
        buttons:
          type: array
          items: {$ref: "#/components/schemas/MessageButton"}
          description: The buttons of a business message, or the rows of its list.
        form: {$ref: "#/components/schemas/MessageForm", description: A form that the sender filled in.}
        order: {$ref: "#/components/schemas/MessageOrder", description: A cart that a customer sent.}
        product: {$ref: "#/components/schemas/MessageProduct", description: The product that the message shows or asks about.}
        payment: {$ref: "#/components/schemas/MessagePayment", description: The amount of a payment request.}
        event: {$ref: "#/components/schemas/MessageMeeting", description: A calendar event or a scheduled call.}
        invite: {$ref: "#/components/schemas/MessageInvite", description: An invitation to a group or a channel.}
        referral: {$ref: "#/components/schemas/MessageReferral", description: The ad or post from which the sender opened the chat.}
        link_preview: {$ref: "#/components/schemas/MessageLinkPreview", description: The preview of a link in the text.}
        album: {type: string, description: An ID that the items of one album share.}
        view_once: {type: boolean, description: "`true` for a view-once message."}
        forwarded: {type: boolean, description: "`true` if the message was forwarded."}
        forwarding_score: {type: integer, description: How many times the message has been forwarded. 127 means five times or more.}
        disappears_at: {type: string, format: date-time, description: When phones remove a disappearing message. The stored copy stays.}
        type:
          type: string
          description: >-
            `text`, `image`, `video`, `audio`, `voice`, `document`, `sticker`, `location`, `contact`, `poll`, `unknown`, or WhatsApp's name
            for a less common type.
        choices: {$ref: "#/components/schemas/OfferedChoices", description: "The `choices` of the request that sent the message."}
        display_text: {type: string, description: "The message as a phone shows it now, with lines in brackets for what isn't text."}
        edited: {anyOf: [{$ref: "#/components/schemas/ChatMessageEdit"}, {type: "null"}]}
        unreadable_edit: {type: boolean, description: "`true` if the latest edit can't be read, so the content may be outdated."}
        revoked: {anyOf: [{$ref: "#/components/schemas/ChatMessageDeletion"}, {type: "null"}]}
        reactions: {type: array, description: Each person's latest reaction., items: {$ref: "#/components/schemas/ChatMessageReaction"}}
        poll_votes:
          type: array
          description: Each person's current vote in a poll. Absent if there are none.
          items: {$ref: "#/components/schemas/ChatMessageVote"}
        ack:
          type: [integer, "null"]
          description: The delivery status of a sent message, as in `message.ack`. `null` for an incoming message.
          minimum: -1
          maximum: 4
        ack_name: {type: [string, "null"], description: "The name of `ack`.", enum: [ERROR, PENDING, SERVER, DEVICE, READ, PLAYED, null]}
        error: {$ref: "#/components/schemas/MessageRejection", description: Why the message wasn't delivered. Present only if `ack` is -1.}
        outbox_id: {type: string, description: "The ID of the outbox item, if the message came from the outbox."}
        tag: {type: string, description: "The `tag` of that item, if it has one."}
    MessageRejection:
      type: object
      required: [code, message]
      properties:
        code: {type: string, description: The error code that `POST /send` returned for the message.}
        message: {type: string, description: An explanation for people. Don't parse it.}
        whatsapp_code: {type: integer, description: "WhatsApp's own code, if it gave one."}
    ChatMessageDeletion:
      type: object
      description: Who deleted the message for everyone, and when.
      required: [from, timestamp]
      properties:
        from: {type: string}
        timestamp: {type: string, format: date-time}
    ChatMessageEdit:
      type: object
      description: The latest readable version of an edited message.
      required: [text, caption, timestamp]
      properties:
        text: {type: [string, "null"]}
        caption: {type: [string, "null"]}
        timestamp: {type: string, format: date-time}
        poll: {$ref: "#/components/schemas/MessagePoll", description: "The current poll, including added options."}
        event: {$ref: "#/components/schemas/MessageMeeting", description: The current calendar event.}
        location: {$ref: "#/components/schemas/MessageLocation", description: The current place of the event.}
    ChatMessageList:
      type: object
      required: [messages, next_cursor]
      properties:
        messages: {type: array, items: {$ref: "#/components/schemas/ChatMessage"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
        indexing: {type: boolean, description: "Present and `true` while older messages are missing, because they are still being indexed."}
    ChatMessageReaction:
      type: object
      required: [from, from_me, emoji, timestamp]
      properties:
        from: {type: string}
        from_me: {type: boolean}
        emoji: {type: string}
        timestamp: {type: string, format: date-time}
    ChatMessageVote:
      type: object
      required: [from, from_me, options, timestamp]
      properties:
        from: {type: string}
        from_me: {type: boolean}
        options: {type: array, items: {type: string}}
        timestamp: {type: string, format: date-time}
    CheckContactsRequest:
      type: object
      additionalProperties: false
      required: [numbers]
      properties:
        numbers:
          type: array
          description: Phone numbers in any common format, or JIDs.
          minItems: 1
          maxItems: 50
          items: {anyOf: [{type: string}, {type: integer, minimum: 0, maximum: 999999999999999}]}
        default_country:
          type: [string, "null"]
          description: >-
            The two-letter country of numbers that lack a country code. If you set it, foreign numbers must start with `+` or `00`.
          example: AR
          enum: [AC, AD, AE, AF, AG, AI, AL, AM, AO, AR, AS, AT, AU, AW, AX, AZ, BA, BB, BD, BE, BF, BG, BH, BI, BJ, BL, BM, BN, BO, BQ, BR,
            BS, BT, BW, BY, BZ, CA, CC, CD, CF, CG, CH, CI, CK, CL, CM, CN, CO, CR, CU, CV, CW, CX, CY, CZ, DE, DJ, DK, DM, DO, DZ, EC, EE,
            EG, EH, ER, ES, ET, FI, FJ, FK, FM, FO, FR, GA, GB, GD, GE, GF, GG, GH, GI, GL, GM, GN, GP, GQ, GR, GT, GU, GW, GY, HK, HN, HR,
            HT, HU, ID, IE, IL, IM, IN, IO, IQ, IR, IS, IT, JE, JM, JO, JP, KE, KG, KH, KI, KM, KN, KP, KR, KW, KY, KZ, LA, LB, LC, LI, LK,
            LR, LS, LT, LU, LV, LY, MA, MC, MD, ME, MF, MG, MH, MK, ML, MM, MN, MO, MP, MQ, MR, MS, MT, MU, MV, MW, MX, MY, MZ, NA, NC, NE,
            NF, NG, NI, NL, "NO", NP, NR, NU, NZ, OM, PA, PE, PF, PG, PH, PK, PL, PM, PR, PS, PT, PW, PY, QA, RE, RO, RS, RU, RW, SA, SB,
            SC, SD, SE, SG, SH, SI, SJ, SK, SL, SM, SN, SO, SR, SS, ST, SV, SX, SY, SZ, TA, TC, TD, TG, TH, TJ, TK, TL, TM, TN, TO, TR, TT,
            TV, TW, TZ, UA, UG, US, UY, UZ, VA, VC, VE, VG, VI, VN, VU, WF, WS, XK, YE, YT, ZA, ZM, ZW, null]
    ChoiceOption:
      type: object
      additionalProperties: false
      required: [id, title]
      properties:
        id: {type: string, description: "Your ID for the option. It is returned in the reply's `choice`.", minLength: 1, maxLength: 256}
        title:
          type: string
          description: A reply that matches this title selects the option, unless another option has the same title.
          minLength: 1
          maxLength: 256
          pattern: "\\S"
        description: {type: [string, "null"], maxLength: 256}
    Choices:
      type: object
      description: >-
        The answers that a text or file offers. Phones don't display them unless `native` is set, so also list them in the text. If a reply
        is an option's number or title, or a tap on its button, its event has a `choice`.
      additionalProperties: false
      required: [kind, options]
      properties:
        kind: {type: string, enum: [buttons, list]}
        options: {type: array, minItems: 1, maxItems: 100, items: {$ref: "#/components/schemas/ChoiceOption"}}
        native:
          type: [boolean, "null"]
          description: >-
            Experimental. Also shows up to 3 options as reply buttons. Only for a text without `link_preview`. If WhatsApp rejects the
            buttons, the text is sent without them.
    Overview:
      type: object
      description: A summary of the accounts that a request covers.
      required: [as_of, accounts, messages, attention]
      properties:
        as_of: {type: string, format: date-time, description: When the figures were read. A large cluster reuses them for up to 30 seconds.}
        accounts: {$ref: "#/components/schemas/AccountCounts"}
        messages:
          type: array
          description: The last 24 hours, oldest first. The last one is still in progress.
          items: {$ref: "#/components/schemas/HourlyMessages"}
        attention: {$ref: "#/components/schemas/Attention"}
        on_hold_since: {type: string, format: date-time, description: Present while a restored database is on hold.}
    AccountCounts:
      type: object
      description: The accounts that `GET /sessions` lists.
      required: [total, states]
      properties:
        total: {type: integer, description: The number of accounts.}
        states:
          type: object
          description: The number of accounts by state. States without accounts are left out.
          additionalProperties: {type: integer}
    Attention:
      type: object
      description: The problems, by kind.
      required: [unlinked_accounts, restricted_accounts, offline_accounts, stuck_outboxes, failing_webhooks, missing_nodes]
      properties:
        unlinked_accounts: {$ref: "#/components/schemas/AccountProblems"}
        restricted_accounts: {$ref: "#/components/schemas/AccountProblems"}
        offline_accounts: {$ref: "#/components/schemas/AccountProblems"}
        offline_phones:
          $ref: "#/components/schemas/AccountProblems"
          description: Accounts whose phone has been silent for 10 days. WhatsApp unlinks them after 14.
        incomplete_gaps:
          $ref: "#/components/schemas/AccountProblems"
          description: Accounts that were linked again in the last 7 days, and whose `last_gap` is `incomplete`.
        suspended_accounts:
          $ref: "#/components/schemas/AccountProblems"
          description: Accounts that an operator has suspended.
        full_accounts:
          $ref: "#/components/schemas/AccountProblems"
          description: Accounts that are at their storage limit, and send only replies.
        outboxes_without_key:
          $ref: "#/components/schemas/AccountProblems"
          description: Accounts with queued items whose API key is gone.
        bridges_without_key:
          $ref: "#/components/schemas/AccountProblems"
          description: Accounts with a Chatwoot bridge whose API key is gone.
        undelivered_events:
          $ref: "#/components/schemas/AccountProblems"
          description: Accounts with an event that a webhook for all accounts has given up on within 24 hours.
        waiting_passkeys:
          $ref: "#/components/schemas/AccountProblems"
          description: Accounts whose link waits for a passkey.
        stuck_outboxes: {$ref: "#/components/schemas/AccountProblems"}
        paused_outboxes:
          $ref: "#/components/schemas/OutboxProblems"
          description: Outboxes that wait for a limit or for their sending hours, and paused batches that have queued items.
        expiring_batches:
          $ref: "#/components/schemas/OutboxProblems"
          description: Batches whose items will probably expire within 24 hours, or within 6 if they are paused or the account is offline.
        failed_messages: {$ref: "#/components/schemas/AccountFailureList"}
        waiting_chats: {$ref: "#/components/schemas/WaitingChatsList"}
        failing_webhooks:
          description: Null if the key lacks the `webhooks` scope.
          anyOf: [{$ref: "#/components/schemas/WebhookProblems"}, {type: "null"}]
        missed_events:
          description: Webhooks with dead letters, or whose events have expired within 24 hours. Null if the key lacks the `webhooks` scope.
          anyOf: [{$ref: "#/components/schemas/WebhookProblems"}, {type: "null"}]
        missing_nodes:
          description: Null if the key lacks the `operator` scope, or the request names an account.
          anyOf: [{$ref: "#/components/schemas/NodeProblems"}, {type: "null"}]
    OutboxProblems:
      type: object
      description: Outboxes and batches that have one kind of problem.
      required: [total, items]
      properties:
        total: {type: integer, description: The number of such outboxes and batches.}
        items: {type: array, description: The first of them., items: {$ref: "#/components/schemas/OutboxProblem"}}
    OutboxProblem:
      type: object
      description: An outbox, or a batch in it, that needs attention.
      required: [cliente_id, label, tag, waiting, waiting_for, until, expires_at]
      properties:
        cliente_id: {type: integer, format: int64, description: The account's ID.}
        label: {type: [string, "null"], description: The account's label.}
        tag: {type: [string, "null"], description: "The batch, or `null` for the whole outbox."}
        waiting: {type: integer, description: The number of unfinished items.}
        waiting_for: {type: [string, "null"], description: "The reason, as in an item. `null` for a batch that is only too slow."}
        until: {type: [string, "null"], format: date-time, description: "When the wait ends, if that is known."}
        expires_at: {type: [string, "null"], format: date-time, description: When the batch's next item expires.}
    AccountFailureList:
      type: object
      description: The accounts with failed messages in the last 24 hours, the most recent first.
      required: [total, items]
      properties:
        total: {type: integer, description: The number of such accounts.}
        items: {type: array, description: The first of them., items: {$ref: "#/components/schemas/AccountFailures"}}
    AccountFailures:
      type: object
      required: [cliente_id, label, failed, last_error_code]
      properties:
        cliente_id: {type: integer, format: int64, description: The account's ID.}
        label: {type: [string, "null"], description: The account's label.}
        failed: {type: integer, description: "Sends that failed or were rejected, and outbox items that failed or expired."}
        last_error_code: {type: [string, "null"], description: "The code of the last failure, if it is known."}
    WaitingChatsList:
      type: object
      description: The accounts with chats that need a person, the longest wait first.
      required: [total, items]
      properties:
        total: {type: integer, description: The number of such accounts.}
        items: {type: array, description: The first of them., items: {$ref: "#/components/schemas/WaitingChats"}}
    WaitingChats:
      type: object
      required: [cliente_id, label, chats, since]
      properties:
        cliente_id: {type: integer, format: int64, description: The account's ID.}
        label: {type: [string, "null"], description: The account's label.}
        chats: {type: integer, description: The number of chats that need a person.}
        since: {type: string, format: date-time, description: The oldest `needs_person_since` among them.}
    WebhookProblems:
      type: object
      description: Webhooks that are failing, or that a 410 has disabled.
      required: [total, items]
      properties:
        total: {type: integer, description: The number of such webhooks.}
        items: {type: array, description: The first of them., items: {$ref: "#/components/schemas/FailingWebhook"}}
    NodeProblems:
      type: object
      description: Nodes that have died.
      required: [total, items]
      properties:
        total: {type: integer, description: The number of such nodes.}
        items: {type: array, description: The first of them., items: {$ref: "#/components/schemas/MissingNode"}}
    UsageGrouping:
      type: string
      description: The period of each row.
      enum: [day]
    UsageReport:
      type: object
      description: The messages of a period.
      required: [usage, counted_until]
      properties:
        usage:
          type: array
          description: The rows, ordered by account. Accounts and days without messages are omitted.
          items: {$ref: "#/components/schemas/Usage"}
        counted_until:
          type: [string, "null"]
          format: date-time
          description: All messages up to this time are counted. It is null before the cluster's first count.
    Usage:
      type: object
      description: The messages of one account.
      required: [cliente_id, sent, sent_from_phone, received, deleted_at]
      properties:
        cliente_id: {type: integer, format: int64, description: The account's ID.}
        day: {type: string, format: date, description: The day in UTC. Present with `by=day`.}
        sent: {type: integer, description: "Messages that the cluster sent, except those that WhatsApp rejected."}
        sent_from_phone: {type: integer, description: Messages from the account's phone and its other linked devices.}
        received: {type: integer, description: Messages to the account and its groups.}
        transcribed_seconds: {type: integer, description: "Audio that was transcribed, with each voice note rounded up to a second."}
        deleted_at:
          type: [string, "null"]
          format: date-time
          description: When the account was deleted. Only a key for all accounts gets the rows of deleted accounts.
    HourlyMessages:
      type: object
      description: The messages of one hour.
      required: [hour, sent, failed, received]
      properties:
        hour: {type: string, format: date-time, description: The start of the hour.}
        sent: {type: integer, description: Messages from the API and the outbox that WhatsApp accepted.}
        failed: {type: integer, description: "Sends that failed, and outbox items that failed or expired."}
        received: {type: integer, description: "Incoming messages, without imported history."}
    AccountProblems:
      type: object
      description: The accounts that have one kind of problem.
      required: [total, items]
      properties:
        total: {type: integer, description: The number of such accounts.}
        items: {type: array, description: The first of them., items: {$ref: "#/components/schemas/AccountProblem"}}
    AccountProblem:
      type: object
      description: An account that needs attention.
      required: [cliente_id, label, reason, since]
      properties:
        cliente_id: {type: integer, format: int64, description: The account's ID.}
        label: {type: [string, "null"], description: The account's label.}
        reason: {type: [string, "null"], description: "The cause, if it is known."}
        since: {type: [string, "null"], format: date-time, description: "When the problem began, if that is known."}
        waiting: {type: integer, description: "For a stuck outbox, the number of its unfinished items."}
        banned_until: {type: string, format: date-time, description: "When a temporary ban ends, if WhatsApp has said so."}
    FailingWebhook:
      type: object
      description: A webhook that needs attention.
      required: [id, cliente_id, url, reason, since, disabled]
      properties:
        id: {type: string, description: The webhook's ID.}
        cliente_id: {type: [integer, "null"], format: int64, description: The webhook's account. Null for a webhook for all accounts.}
        url: {type: string, description: The webhook's URL.}
        reason: {type: [string, "null"], description: The last failure.}
        since: {type: [string, "null"], format: date-time, description: When deliveries began to fail.}
        disabled: {type: boolean, description: Whether a 410 has disabled the webhook.}
        dead: {type: integer, description: "The number of dead letters, capped at 10,000."}
        retrying: {type: integer, description: "The number of events that have failed more than once and are retried, capped at 10,000."}
        expired: {type: integer, description: "How many undelivered events were deleted, by the retention or with their account."}
        last_expired_at: {type: string, format: date-time, description: When an event last expired. Absent if none has.}
        last_failure: {$ref: "#/components/schemas/WebhookFailure"}
        held_clientes:
          type: array
          description: The accounts whose events are queued because they got a 410. Absent if there are none.
          items: {type: integer, format: int64}
    MissingNode:
      type: object
      description: A node that left the cluster without shutting down cleanly.
      required: [name, last_seen_at]
      properties:
        name: {type: string, description: The node's name.}
        last_seen_at: {type: string, format: date-time, description: "The node's last sign of life, which it gives every 30 seconds."}
    MissingNodeList:
      type: object
      description: The missing nodes.
      required: [nodes]
      properties:
        nodes: {type: array, description: "The nodes, by name.", items: {$ref: "#/components/schemas/MissingNode"}}
    Cluster:
      type: object
      required: [nodes, ring]
      properties:
        nodes: {type: array, items: {$ref: "#/components/schemas/ClusterNode"}}
        ring: {$ref: "#/components/schemas/ClusterRing"}
        troubles: {type: array, description: "The problems that the responding node knows of, as sentences.", items: {type: string}}
        findings:
          type: array
          description: "The failed health checks of all nodes. `troubles` repeats each as `NODE: MESSAGE`, unless it is a `notice`."
          items: {$ref: "#/components/schemas/ClusterFinding"}
        drained:
          type: array
          description: The names of the drained nodes, including those that aren't running. Absent if there are none.
          items: {type: string}
        pinned: {$ref: "#/components/schemas/PinnedAccountList"}
        self: {$ref: "#/components/schemas/RespondingNode"}
        redundancy: {$ref: "#/components/schemas/Redundancy"}
        rollback: {$ref: "#/components/schemas/Rollback"}
        backup: {$ref: "#/components/schemas/Backup"}
        activity:
          type: array
          description: The last 50 joins, losses and drains, newest first. Absent while the node starts.
          items: {$ref: "#/components/schemas/ClusterActivity"}
    ClusterFinding:
      type: object
      description: A health check that a node fails.
      required: [node, check, effect, since, message]
      properties:
        node: {type: string, description: The node's name.}
        check:
          type: string
          description: >-
            `store`, `whatsapp`, `peers`, `disk`, `memory`, `gomemlimit`, `crashes`, `files`, `failing`, `overload`, `clock`,
            `flags` or `retention`.
            Later releases may add others.
        effect:
          type: string
          description: >-
            What the failure can lead to; the node's `state` shows whether it has. With `leave`, the node hands over its accounts, and with
            `take_no_more`, it accepts no others. A `report` changes nothing, and neither does a `notice`, which may be intended. Later
            releases may add others.
        since: {type: string, format: date-time, description: When the check began to fail.}
        message: {type: string, description: "The cause and what to do, as sentences whose wording may change."}
    PinnedAccountList:
      type: object
      description: The accounts that an operator has pinned to a node. Absent if there are none.
      required: [total, items]
      properties:
        total: {type: integer, description: The number of pinned accounts.}
        items: {type: array, description: "The first 100, by ID.", items: {$ref: "#/components/schemas/PinnedAccount"}}
    PinnedAccount:
      type: object
      required: [cliente_id, node]
      properties:
        cliente_id: {type: integer, format: int64, description: The account's ID.}
        node: {type: string, description: The chosen node. The account runs elsewhere while that node can't take it.}
    ClusterActivity:
      type: object
      required: [at, kind, node, lease]
      properties:
        at: {type: string, format: date-time, description: When the change was seen.}
        kind:
          type: string
          description: "`left` is a shutdown, `failed` an exit without one, and `lost` any other end of a lease. The last four are states."
          enum: [joined, left, failed, lost, drained, resting, cutoff, ready]
        node: {type: string, description: The node's name.}
        lease: {type: string, description: The ID of the node's lease in etcd.}
        recovery: {$ref: "#/components/schemas/FailoverRecovery"}
    FailoverRecovery:
      type: object
      description: What became of the accounts of a `failed` or `lost` node. Absent until the first check, after about a second.
      required: [accounts, back]
      properties:
        accounts: {type: integer, description: The node's linked accounts that aren't stopped.}
        back: {type: integer, description: How many of them were `READY` again by the last check.}
        seconds:
          type: number
          description: From the failure until the last of those logged in. An estimate for `lost`. Absent if unknown, or if none had to.
    Backup:
      type: object
      description: What the responding node's backup container has reported. Absent without one. Its problems are in `troubles`.
      properties:
        good_at: {type: string, format: date-time, description: "When the bucket last had the recent changes. Absent if it never had."}
        verified_at: {type: string, format: date-time, description: "When a trial restore last succeeded. Absent if none has."}
        not_verified: {type: string, description: "Why the last trial restore was skipped, if it was."}
    Rollback:
      type: object
      description: Whether `release` can still run on the database, as of up to 15 seconds ago. Absent while the node starts.
      required: [possible, release, kept]
      properties:
        possible: {type: boolean, description: "`false` once a feature that `release` would misread has been used."}
        release: {type: string, description: "The oldest earlier release that can still run, such as `1.0`, or else the previous one."}
        kept: {type: boolean, description: "Whether such features are rejected, because a node has `--keep-rollback`."}
        fresh: {type: boolean, description: Present if release 1.2 or later has set up the database.}
    Redundancy:
      type: object
      description: The result of the responding node's latest check, which it repeats about every 10 seconds.
      required: [survives_machine_loss, problems, expected]
      properties:
        survives_machine_loss:
          type: [boolean, "null"]
          description: Whether the cluster can lose any one machine. `null` if the database hides its replication, or the node is starting.
        problems:
          type: array
          description: What reduces the redundancy, as sentences whose wording may change.
          items: {type: string}
        expected:
          type: boolean
          description: Whether the cluster is set up to be redundant. `false` for a single node, and for a database without standbys.
    ClusterRing:
      type: object
      properties:
        members: {type: [array, "null"], description: The names of the nodes on which accounts are placed., items: {type: string}}
        etcd_revision: {type: integer, format: int64, description: The latest revision of etcd that the responding node has seen.}
    RespondingNode:
      type: object
      required: [name, ready, reason, whatsapp]
      properties:
        name: {type: string, description: The node's name.}
        ready: {type: boolean, description: Whether the node can serve requests.}
        reason: {type: [string, "null"], description: "Why the node isn't ready, or `null` if it is."}
        whatsapp: {type: [string, "null"], description: "Why WhatsApp is unreachable, or `null` if it is reachable."}
    ClusterNode:
      type: object
      required: [name, state, address, sessions, owned, vouched_by]
      properties:
        name: {type: string}
        state: {type: string, enum: [ready, full, resting, cutoff, draining, drained]}
        address: {type: string}
        peer_address: {type: string, description: The address to which other nodes forward requests.}
        incarnation: {type: string, description: Identifies the node's process. It changes at each start.}
        alive: {type: boolean, description: "Whether the node is alive, according to the responding node's gossip."}
        sessions: {type: integer, minimum: 0}
        owned: {type: integer, description: The number of accounts that the node owns., minimum: 0}
        vouched_by: {type: string}
        capacity: {type: integer, description: About how many accounts the node can hold in total. Absent if unknown.}
        version: {type: string, description: The version of the node's program.}
        keep_rollback: {type: boolean, description: Whether the node has `--keep-rollback`.}
        pid: {type: integer, description: The node's process ID. Present only with `--emulator` or `--emulator-console`.}
    CommandAccepted:
      type: object
      required: [ok]
      properties:
        ok: {type: boolean, const: true}
        warning: {type: string, description: Present after a drain if no other node accepts accounts. Its wording may change.}
    Contact:
      allOf:
        - {$ref: "#/components/schemas/Person"}
        - type: object
          required: [name, push_name, business_name]
          properties:
            name: {type: [string, "null"], description: The name in the account's address book.}
            push_name: {type: [string, "null"], description: The profile name that the person chose.}
            business_name: {type: [string, "null"], description: "The business name that WhatsApp has verified, if any."}
    Profile:
      type: object
      required: [phone, lid, jid, name, about, picture, disappearing_seconds]
      properties:
        phone: {type: [string, "null"], description: "The number, as digits."}
        lid: {type: [string, "null"]}
        jid: {type: string, description: The address to send messages to.}
        name: {type: [string, "null"], description: "The account's name, or `null` until the phone has shared it."}
        about: {type: [string, "null"]}
        picture: {anyOf: [{$ref: "#/components/schemas/ProfilePicture"}, {type: "null"}]}
        disappearing_seconds:
          type: [integer, "null"]
          description: The timer that WhatsApp's apps apply to new chats. `0` means off, and `null` that WhatsApp didn't report it.
    UpdateProfileRequest:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        name:
          type: string
          description: The name that people see if they haven't saved the number. Spaces around it are removed.
          minLength: 1
          maxLength: 25
          pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]*[^\\s\\x00-\\x1f\\x7f-\\x9f][^\\x00-\\x1f\\x7f-\\x9f]*$"
        about: {type: [string, "null"], description: The About text. `null` or an empty string clears it., maxLength: 50}
        disappearing_seconds:
          type: integer
          description: The timer that WhatsApp's apps apply to new chats. `0` means off.
          enum: [0, 86400, 604800, 7776000]
    PrivacySettings:
      type: object
      description: >-
        The values are those of `UpdatePrivacyRequest`, or `contact_blacklist` for the contacts except those that were chosen on the phone.
        `null` means that WhatsApp didn't report the setting.
      required: [last_seen, online, picture, about, read_receipts, group_add, calls, messages]
      properties:
        last_seen: {type: [string, "null"], description: Who sees when the account was last online.}
        online: {type: [string, "null"], description: Who sees that the account is online.}
        picture: {type: [string, "null"], description: Who sees the picture.}
        about: {type: [string, "null"], description: Who sees the About text.}
        read_receipts: {type: [string, "null"], description: Whether the account sends read receipts.}
        group_add: {type: [string, "null"], description: Who can add the account to a group.}
        calls: {type: [string, "null"], description: Whose calls ring.}
        messages: {type: [string, "null"], description: Who can start a chat.}
    UpdatePrivacyRequest:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        last_seen: {type: string, description: Who sees when the account was last online., enum: [all, contacts, none]}
        online: {type: string, description: Who sees that the account is online., enum: [all, match_last_seen]}
        picture: {type: string, description: Who sees the picture., enum: [all, contacts, none]}
        about: {type: string, description: Who sees the About text., enum: [all, contacts, none]}
        read_receipts: {type: string, description: Whether the account sends read receipts., enum: [all, none]}
        group_add: {type: string, description: Who can add the account to a group., enum: [all, contacts, none]}
        calls: {type: string, description: Whose calls ring., enum: [all, known]}
        messages: {type: string, description: Who can start a chat., enum: [all, contacts]}
    BusinessProfile:
      type: object
      required: [phone, lid, jid, description, address, email, websites, categories, timezone, hours]
      properties:
        phone: {type: [string, "null"], description: "The number, as digits."}
        lid: {type: [string, "null"]}
        jid: {type: string, description: The address to send messages to.}
        description: {type: [string, "null"]}
        address: {type: [string, "null"]}
        email: {type: [string, "null"]}
        websites: {type: array, items: {type: string}}
        categories: {type: array, items: {$ref: "#/components/schemas/BusinessCategory"}}
        timezone: {type: [string, "null"], description: The time zone of `hours`.}
        hours: {type: array, items: {$ref: "#/components/schemas/BusinessHours"}}
    BusinessCategory:
      type: object
      required: [id, name]
      properties: {id: {type: string}, name: {type: string}}
    BusinessHours:
      type: object
      required: [day, mode, opens, closes]
      properties:
        day: {type: string, description: The day of the week from `mon` to `sun`.}
        mode: {type: string, description: "`specific_hours`, `open_24h` or `appointment_only`."}
        opens: {type: [string, "null"], description: "The opening time for `specific_hours`, such as `09:00`."}
        closes: {type: [string, "null"], description: The closing time for `specific_hours`.}
    ContactAbout:
      type: object
      required: [about, changed_at, hidden]
      properties:
        about: {type: [string, "null"]}
        changed_at: {type: [string, "null"], format: date-time}
        hidden: {type: boolean, description: Whether the person hides the text from this account.}
    ContactCardFields:
      type: object
      additionalProperties: false
      required: [name, phone]
      properties:
        name: {type: string, minLength: 1}
        phone: {$ref: "#/components/schemas/PersonAddress"}
        organization: {type: [string, "null"]}
    ContactCardVCard:
      type: object
      additionalProperties: false
      required: [vcard]
      properties:
        vcard:
          type: string
          description: A vCard file, version 2.1, 3.0 or 4.0, with one or more cards.
          pattern: "^[\uFEFF \t\r\n]*BEGIN:VCARD"
        name: {type: [string, "null"]}
    ContactCheckError:
      type: object
      description: Why the number wasn't looked up. `INVALID_RECIPIENT` means that it isn't a phone number.
      required: [code, message]
      properties:
        code: {type: string}
        message: {type: string}
    ContactCheckResult:
      allOf:
        - {$ref: "#/components/schemas/ContactLookup"}
        - type: object
          required: [input]
          properties:
            input: {type: string, description: The number as you sent it.}
            error: {$ref: "#/components/schemas/ContactCheckError"}
    ContactCheckResults:
      type: object
      required: [results]
      properties: {results: {type: array, items: {$ref: "#/components/schemas/ContactCheckResult"}}}
    ContactList:
      type: object
      required: [contacts, next_cursor]
      properties:
        contacts: {type: array, items: {$ref: "#/components/schemas/Contact"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    ContactLookup:
      type: object
      required: [exists, phone, lid, jid, business_name, username]
      properties:
        exists: {type: boolean, description: Whether the number is on WhatsApp.}
        phone:
          type: [string, "null"]
          description: The number as WhatsApp stores it, in digits. It can be another national form of the number that you sent.
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        jid: {type: [string, "null"], description: "The address to pass as `to` in `POST /send`."}
        business_name: {type: [string, "null"], description: "The business name that WhatsApp has verified, if any."}
        username: {type: [string, "null"]}
    Convert:
      type: [boolean, "null"]
      description: |-
        By default, a file is converted only if phones can't play it. `true` also re-encodes HEVC video as H.264. `false` sends the bytes
        unchanged, including their metadata.

        An image becomes a JPEG of up to 2,560 pixels per side, and a sticker a WebP of 512 pixels and up to 10 seconds. A voice note
        becomes mono Opus at 16 kHz, and audio AAC in M4A. A video becomes an MP4 with H.264 and AAC, of up to 1,280 pixels (640 for a video
        note) and 30 frames per second. If its codecs already fit, only its container is rewritten.

        A conversion gets 415 after 200 seconds of CPU time for a video or a long recording, or 30 seconds for anything else. A truncated
        MP3, WAV, WebM or GIF may be accepted, and the recipient gets the part that plays.
    CreatedGroup:
      allOf:
        - {$ref: "#/components/schemas/Group"}
        - {type: object, required: [results], properties: {results: {$ref: "#/components/schemas/MemberResultList"}}}
    CreateGroupRequest:
      type: object
      additionalProperties: false
      required: [subject]
      if: {required: [is_community], properties: {is_community: {const: true}}}
      then: {propertyNames: {enum: [subject, description, is_community]}}
      else: {anyOf: [{required: [participants]}, {required: [community]}]}
      properties:
        subject: {type: string, description: The group's name., minLength: 1, maxLength: 100}
        is_community:
          type: [boolean, "null"]
          description: "`true` creates a community, which takes only `subject` and `description`."
        community:
          $ref: "#/components/schemas/GroupID"
          description: The community in which to create the group. Without it or `is_community`, `participants` is required.
        participants: {$ref: "#/components/schemas/ParticipantList"}
        description: {type: [string, "null"], maxLength: 2048}
        # A community rejects these even if they are null, which oapi-codegen sends for an unset field without x-omitempty.
        announce: {type: [boolean, "null"], x-omitempty: true, description: Whether only admins can send messages.}
        locked: {type: [boolean, "null"], x-omitempty: true, description: Whether only admins can change the group's settings.}
        join_approval:
          type: [boolean, "null"]
          x-omitempty: true
          description: Whether an admin must approve people who use the invite link.
        members_can_add: {type: [boolean, "null"], x-omitempty: true, description: Whether members who aren't admins can add people.}
        disappearing_seconds:
          type: [integer, "null"]
          x-omitempty: true
          description: The timer for disappearing messages. `0` means off.
          enum: [0, 86400, 604800, 7776000, null]
        invite:
          type: [boolean, "null"]
          x-omitempty: true
          description: Whether to send an invitation message to people who can't be added directly. Valid only when adding people.
    CreateKeyRequest:
      type: object
      additionalProperties: false
      required: [name, clientes]
      if:
        required: [scopes]
        properties: {scopes: {anyOf: [{type: string, pattern: "operator"}, {type: array, items: {}, contains: {const: operator}}]}}
      then: {properties: {clientes: {enum: ["*", ["*"]]}}}
      properties:
        name: {type: string, description: "A unique name, which appears in the audit log and `sent_by`.", pattern: "^[A-Za-z0-9._-]{1,64}$"}
        clientes:
          description: The accounts that the key can access, as an array or a comma-separated string, or `*` for all accounts.
          anyOf:
            - type: array
              minItems: 1
              items: {anyOf: [{$ref: "#/components/schemas/AccountID"}, {$ref: "#/components/schemas/AccountIDString"}]}
            - {type: array, minItems: 1, maxItems: 1, items: {type: string, pattern: "^[*]$"}}
            - {type: string, pattern: "^([*]|[1-9][0-9]{0,14}(,[1-9][0-9]{0,14})*)$"}
        scopes:
          description: >-
            The key's scopes, as an array or a comma-separated string. Defaults to `read`, `send`, `control` and `webhooks`. `metrics`
            allows only `GET /metrics`. `operator` requires a key for all accounts.
          anyOf:
            - {type: array, minItems: 1, items: {$ref: "#/components/schemas/Scope"}}
            - {type: string, pattern: "^(read|send|control|webhooks|operator|metrics)(,(read|send|control|webhooks|operator|metrics))*$"}
            - {type: "null"}
        chats:
          type: [array, "null"]
          description: >-
            Limits the key to these chats. Each is a phone number with its country code, or the JID of a person or a group. Such a key can
            have only the scopes `read` and `send`, and has both by default. Without this field, the key can access all chats.
          minItems: 1
          maxItems: 200
          items: {type: string, minLength: 1}
        expires_at:
          type: [string, "null"]
          format: date-time
          description: When the key stops working. It must be in the future. By default, the key doesn't expire.
    CreateWebhookRequest:
      type: object
      additionalProperties: false
      required: [url]
      if: {required: [format], properties: {format: {const: cloud}}}
      then:
        properties:
          events: {items: {pattern: "^(message|message[.](sent|ack|reaction|edited|revoked)|[*])$"}}
          signature: {enum: [github, none, null]}
      else: {properties: {verify_token: {type: "null"}, secret: {type: "null"}, user_id_in_from: {enum: [false, null]}}}
      properties:
        url: {$ref: "#/components/schemas/WebhookURL"}
        events:
          type: [array, "null"]
          description: "The events to deliver. The default is `[\"*\"]`, except for the `cloud` format."
          minItems: 1
          maxItems: 50
          items: {$ref: "#/components/schemas/EventName"}
        headers: {anyOf: [{$ref: "#/components/schemas/WebhookHeadersInput"}, {type: "null"}]}
        metadata: {anyOf: [{$ref: "#/components/schemas/WebhookMetadataInput"}, {type: "null"}]}
        ignore:
          type: [array, "null"]
          description: Chats to skip, by number, JID or suffix. `@g.us` skips all groups.
          maxItems: 50
          items: {type: string, minLength: 1}
        signature:
          type: [string, "null"]
          description: "`standard` follows Standard Webhooks, `github` adds `X-Hub-Signature-256`, and `none` turns signing off."
          enum: [standard, github, none, null]
        format:
          type: [string, "null"]
          description: "The request format: `event` (the default), `cloud` (Meta's Cloud API), `chatwoot`, `s3`, or the legacy `hub`."
          enum: [event, hub, cloud, chatwoot, s3, null]
        verify_token: {$ref: "#/components/schemas/VerifyToken"}
        secret: {$ref: "#/components/schemas/AppSecret"}
        media: {type: [string, "null"], description: "How events refer to files. `link` is the only option.", enum: [link, null]}
        timeout_seconds: {$ref: "#/components/schemas/WebhookTimeout"}
        max_attempts: {$ref: "#/components/schemas/WebhookMaxAttempts"}
        user_id_in_from: {$ref: "#/components/schemas/UserIDInFrom"}
        chatwoot: {$ref: "#/components/schemas/ChatwootSettings"}
        s3: {$ref: "#/components/schemas/S3Settings"}
        burst: {$ref: "#/components/schemas/WebhookBurst"}
        unless_bot_paused: {type: [boolean, "null"], description: Whether to skip what people write in chats where the bot is paused.}
        groups: {$ref: "#/components/schemas/WebhookGroups"}
        history:
          type: [boolean, "null"]
          description: >-
            `false` skips imported messages. `true` delivers all, and needs the format `event` or `s3` without `burst`. The default, `null`,
            skips those of a full import.
        enabled: {type: [boolean, "null"]}
        paused: {type: [boolean, "null"]}
        from:
          description: "Where to start: `now` (the default), or a timestamp or `sequence` from which to replay stored events."
          anyOf:
            - {type: string, enum: [now]}
            - {type: string, format: date-time}
            - {type: integer, minimum: 1, maximum: 9007199254740991}
            - {type: "null"}
    MCPMessage:
      description: A JSON-RPC 2.0 message. The Model Context Protocol defines its other fields, such as `id`, `method` and `params`.
      type: object
      required: [jsonrpc]
      additionalProperties: true
      properties:
        jsonrpc: {type: string, enum: ["2.0"]}
    CurrentKey:
      type: object
      required: [name, clientes, scopes, expires_at]
      properties:
        name:
          type: [string, "null"]
          description: The key's name. `null` if this port doesn't require keys, in which case everything is allowed.
        clientes: {type: string, description: "The key's account IDs, separated by commas, or `*` for all accounts."}
        scopes: {type: string, description: "The key's scopes, separated by commas."}
        chats: {$ref: "#/components/schemas/KeyChats"}
        expires_at: {type: [string, "null"], format: date-time}
        default_cliente_id:
          $ref: "#/components/schemas/AccountID"
          description: The account of requests without `X-Cliente-Id`, if the key has several accounts and a default.
        secret_ends: {type: string, format: date-time, description: "When the request's secret ends, if a rotation has replaced it."}
        emulator: {type: boolean, description: "Present and `true` if the node runs with `--emulator` or `--emulator-console`."}
        transcriber: {type: boolean, description: Present and `true` if the node has a transcription provider.}
    ChatDeliveryList:
      type: object
      required: [deliveries]
      properties:
        deliveries: {type: array, items: {$ref: "#/components/schemas/ChatDelivery"}}
    ChatDelivery:
      type: object
      description: The state of a message's event at one webhook. Its edits, reactions and receipts are other events.
      required: [message_id, webhook_id, url, all_accounts, active, state]
      properties:
        message_id: {type: string}
        webhook_id: {type: string}
        url: {type: string, description: The webhook's current URL.}
        all_accounts: {type: boolean, description: Whether the webhook is one for all accounts.}
        active: {type: boolean, description: "`false` while the webhook is paused, disabled or suspended."}
        state:
          type: string
          description: >-
            `done` means that the endpoint accepted the event, unless the webhook's settings skipped it at that time. `excluded` means
            that its current settings skip the event. `unknown` means that the webhook is newer than the event, or is damaged.
          enum: [waiting, retrying, dead, done, excluded, unknown]
        event_id: {type: string, description: Present at least in the states `retrying` and `dead`. The messages of a burst share it.}
        tries: {type: integer, description: "The number of failed requests, if any are recorded."}
        reason: {type: string, description: "Why the last request failed, for this event or for one that it waits for."}
        excluded_by:
          type: string
          description: The webhook's setting that skips the event, in the state `excluded`.
          enum: [events, groups, unless_bot_paused, history, ignore, format]
    DeadLetterSubject:
      type: object
      description: What the event is about. Present if it belongs to a chat and the key has the scope `read`.
      required: [chat]
      properties:
        chat: {type: string, description: The chat's JID.}
        phone: {type: string, description: The person's number.}
        name: {type: string, description: The sender's profile name.}
        message_id: {type: string, description: "The message that the event contains or refers to, or the first one of a burst."}
    DeadLetter:
      type: object
      description: An event that couldn't be delivered and is no longer retried.
      required: [event_id, cliente_id, sequence, state, tries, status, reason, at]
      properties:
        event_id: {type: string}
        cliente_id: {$ref: "#/components/schemas/AccountID", description: The account's ID.}
        sequence: {type: integer}
        event: {type: string, description: The event's type.}
        subject: {$ref: "#/components/schemas/DeadLetterSubject", description: What the event is about.}
        state: {type: string, const: dead}
        tries: {type: integer, description: The number of delivery attempts.}
        status: {type: [integer, "null"], description: "The endpoint's last HTTP status, or `null` if it didn't respond."}
        reason: {type: string}
        at: {type: string, format: date-time}
    DeadLetterList:
      type: object
      required: [deliveries, next_cursor]
      properties:
        deliveries: {type: array, items: {$ref: "#/components/schemas/DeadLetter"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    DecideJoinRequestsRequest:
      type: object
      additionalProperties: false
      required: [action, participants]
      properties:
        action: {type: string, enum: [approve, reject]}
        participants: {$ref: "#/components/schemas/ParticipantList"}
    EditMessageRequest:
      type: object
      description: Pass either `message` or `caption`.
      additionalProperties: false
      required: [chat]
      properties:
        chat: {$ref: "#/components/schemas/Recipient"}
        message: {type: [string, "null"], description: The new text of a text message., minLength: 1, maxLength: 65536}
        caption: {type: string, description: The new caption of a file., maxLength: 65536}
        mentions:
          $ref: "#/components/schemas/Mentions"
          description: Replaces the mentions. By default, the message keeps those that still appear in the new text.
        markdown: {$ref: "#/components/schemas/Markdown"}
      if: {required: [message], properties: {message: {type: string}}}
      then: {not: {required: [caption]}}
      else: {required: [caption]}
    ErrorResponse:
      type: object
      description: An error. `retryable` and `request_id` are always present, except in some responses of legacy routes and `POST /send`.
      required: [error, code, message]
      properties:
        error: {type: boolean, const: true}
        code:
          type: string
          pattern: "^[A-Z_]+$"
          description: |
            For programs. A code never changes; new ones are added.
            - `BAD_REQUEST` (400): The request is not valid HTTP
            - `MISSING_HEADER` (400): `X-Cliente-Id` is missing
            - `INVALID_HEADER` (400): `X-Cliente-Id` is not an integer from 1 to 9007199254740991
            - `INVALID_CLIENT_ID` (400): The account ID in the path is not an integer from 1 to 9007199254740991
            - `INVALID_REQUEST` (400): A field, header or parameter is missing or invalid; `message` names it
            - `UNAUTHORIZED` (401): The API key is missing, unknown, expired or revoked
            - `FORBIDDEN` (403): The API key lacks a scope, or doesn't cover this account
            - `HOST_NOT_ALLOWED` (403): The node has no API keys, and the `Host` header isn't in `--allowed-host`
            - `ORIGIN_NOT_ALLOWED` (403): The request came from a web page whose origin isn't in `--cors-origin`
            - `NOT_FOUND` (404): The route doesn't exist
            - `METHOD_NOT_ALLOWED` (405): The route doesn't accept this method; see the `Allow` header
            - `REQUEST_TIMEOUT` (408): The request took more than 10 seconds to arrive, or an upload was too slow
            - `BODY_TOO_LARGE` (413): The body exceeds 1 MiB, not counting its file
            - `ENCODING_UNSUPPORTED` (415): The body is compressed
            - `HEADER_TOO_LARGE` (431): The headers exceed 16 KiB
            - `RATE_LIMITED` (429): The request exceeds `--rate-limit`, `send_pace_ms`, `--transcribe-minutes` or the daily limit of number checks
            - `TOO_MANY_CONNECTIONS` (503): The client's address has too many open connections
            - `INTERNAL_ERROR` (500): The node failed unexpectedly; search its log for `request_id`
            - `SESSION_NOT_FOUND` (404): The account doesn't exist
            - `SESSION_NOT_READY` (409): The account's state doesn't allow this request; `message` names the state
            - `SESSION_STOPPED` (409): The account is stopped; call `POST /session/start`
            - `ACCOUNT_SUSPENDED` (403): An operator has suspended the account with `PATCH /session/plan`
            - `ON_HOLD` (503): The database was restored with `--hold`, so no account connects and no webhook is called
            - `SESSION_BUSY` (503): The account has too many concurrent requests, or another command is in progress
            - `OWNER_UNAVAILABLE` (503): No node owns the account yet, or its owner didn't respond
            - `OUTCOME_UNKNOWN` (504): The request may have succeeded; repeat it, with the same `Idempotency-Key` for a message
            - `NOT_OWNER` (421): Used only between nodes: this node doesn't own the account
            - `NOT_READY` (503): The node is starting, or temporarily can't serve requests
            - `SERVER_BUSY` (503): The node is overloaded, or at its limit for this kind of request
            - `NODE_FULL` (503): The node is short of memory, or has reached `--max-sessions`
            - `TOO_MANY_UNPAIRED` (503): Too many accounts are waiting to be linked (`--max-unpaired`)
            - `ETCD_REFUSES` (503): etcd is rejecting writes; `/readyz` shows the cause
            - `STORE_UNAVAILABLE` (503): The database is unreachable, read-only or full
            - `STORE_FAILED` (503): A database query failed; the node's log has the details
            - `STORE_DAMAGED` (500): The SQLite file is damaged, and an operator must restore a backup
            - `ORDER_FAILED` (500): A command such as start, stop or logout failed
            - `LOGOUT_NOT_CONFIRMED` (502): The credentials were deleted, but WhatsApp didn't confirm the logout; check the phone's linked devices
            - `SETTINGS_NOT_HEEDED` (504): The settings were saved, but the account's node hasn't confirmed them; repeat the request
            - `INVALID_SETTING` (400): A setting is unknown or has an invalid value
            - `EVENTS_EXPIRED` (410): The events after `Last-Event-ID` have expired, or were lost when a backup was restored
            - `QR_NOT_AVAILABLE` (404): The QR code isn't ready yet; try again in a second
            - `QR_NOT_REQUIRED` (409): The account isn't waiting for a QR scan
            - `QR_GENERATION_FAILED` (500): No QR code could be generated; `message` gives the reason
            - `SESSION_ALREADY_CONNECTED` (409): The account is already linked
            - `INVALID_PHONE` (400): `phone` is invalid, or WhatsApp issues no pairing code for it
            - `WRONG_PHONE` (409): The number isn't the account's `expected_phone`, so it can't be linked
            - `PASSKEY_REQUIRED` (409): WhatsApp is waiting for a passkey; continue with `GET /passkey`
            - `PASSKEY_NOT_EXPECTED` (409): WhatsApp isn't waiting for this passkey step
            - `PASSKEY_REFUSED` (422): WhatsApp rejected the passkey signature
            - `PAIRING_EXPIRED` (410): Linking was interrupted or has expired; start again
            - `LINK_EXPIRED` (401): The token of the hosted linking page is unknown, expired or revoked
            - `LINK_USED` (410): The account of the hosted linking page has been linked
            - `TOO_MANY_PAIRING_CODES` (409): The hosted linking page has requested 10 pairing codes with this token
            - `INVALID_RECIPIENT` (400): The recipient is not a phone number with a country code, or a valid JID
            - `TEXT_TOO_LONG` (400): The text exceeds 65,536 characters
            - `NOT_DELIVERED_BY_WHATSAPP` (400): WhatsApp doesn't reliably show buttons and lists; send a text with `choices` instead
            - `MEDIA_TOO_LARGE` (413): The file exceeds `--media-max`, before or after conversion, or WhatsApp's size limit
            - `MEDIA_UNSUPPORTED` (415): The file is damaged, or can't be converted to this type; `message` gives the reason
            - `MEDIA_FETCH_FAILED` (424): The file couldn't be downloaded from its URL; `retryable` is false if the cause is permanent
            - `UPLOAD_FAILED` (503): Uploading the file to WhatsApp failed; nothing was sent
            - `MEDIA_BUSY` (503): The node is transferring or converting too many files (`--media-space`), or its disk is full
            - `MEDIA_UNKNOWN` (404): The message is unknown, is no longer stored, or has no file or thumbnail
            - `MEDIA_GONE` (410): WhatsApp deleted the file (after at most 30 days), and the phone no longer has it or was unlinked
            - `TRANSCRIPTION_OFF` (409): The account's setting `transcription` is off, or the node has no `--transcribe-url`
            - `TRANSCRIPTION_FAILED` (424): The transcription provider failed, or hasn't finished yet; `retryable` is false if it rejected the request
            - `PHONE_AWAY` (503): The request needs the account's phone, for example to upload a deleted file again, and the phone can't be reached
            - `HISTORY_PENDING` (429): The account's previous request for older messages is still unanswered
            - `NO_HISTORY_ANCHOR` (409): The chat has no stored message from which the phone can go back
            - `MESSAGE_READABLE` (409): The message needs no recovery, because its content is stored
            - `RECOVERY_WINDOW_CLOSED` (409): The message is older than 14 days, so it can't be recovered
            - `MESSAGE_NOT_RECOVERABLE` (409): The message is of a kind that only the phone can show
            - `APP_STATE_NOT_READY` (503): The account's chat settings, labels, contacts or name couldn't be synced with its phone; nothing was changed
            - `APP_STATE_TOO_LARGE` (409): The address book, chat settings or labels exceed 16 MiB, which is enough for 50,000 contacts
            - `EDIT_WINDOW_CLOSED` (409): The message is older than 15 minutes, so it can't be edited
            - `DELETE_WINDOW_CLOSED` (409): The message is older than 60 hours, so it can't be deleted for everyone
            - `MESSAGE_NOT_FOUND` (404): The account has no stored message with this ID
            - `INDEXING` (503): The request needs an older message, and the account's events are still being indexed after an upgrade
            - `MESSAGE_DELETED` (409): The message has been deleted, so it can't be edited, deleted or reacted to, and its order or transcript can't be read
            - `NOT_AN_ORDER` (404): The message isn't a cart, so it has no items
            - `ORDER_UNAVAILABLE` (410): The cart was stored without the token for its items, or WhatsApp doesn't provide them
            - `NOT_ADMIN` (403): The account isn't an admin of the group or channel
            - `IDEMPOTENCY_KEY_REUSED` (422): The `Idempotency-Key` was already used for a different request
            - `NOT_ON_WHATSAPP` (404): The number or LID isn't on WhatsApp
            - `GROUP_UNKNOWN` (404): The group doesn't exist
            - `CHANNEL_UNKNOWN` (404): No channel has this ID or invite code
            - `GROUP_CHANGED` (409): Someone else changed the group at the same time
            - `GROUP_FULL` (422): The group has reached WhatsApp's member limit
            - `NOT_A_COMMUNITY` (422): An ordinary group was named in place of a community
            - `GROUP_ALREADY_LINKED` (409): The group belongs to another community
            - `INVITE_REVOKED` (410): The invite link was revoked or is invalid
            - `PICTURE_NONE` (404): The person or group has no picture
            - `BUSINESS_PROFILE_NONE` (404): The person doesn't use WhatsApp Business
            - `PICTURE_HIDDEN` (403): The person hides their picture from this account
            - `CALL_UNKNOWN` (404): The call is unknown or has stopped ringing
            - `RECIPIENT_REFUSED` (403): The recipient has to write first, the account isn't in the group, only admins can send to it, or a channel forbids the reaction
            - `REACHOUT_LOCKED` (429): The account can't start new chats before `until`
            - `WHATSAPP_RATE_LIMITED` (429): WhatsApp is rate limiting the account
            - `SEND_REFUSED` (422): WhatsApp rejected the request for another reason; see `whatsapp_code`
            - `SEND_FAILED` (500): The message wasn't sent, or reached none of the recipient's devices
            - `WHATSAPP_UNAVAILABLE` (503): WhatsApp is unreachable or didn't respond
            - `PIN_LIMIT` (409): The account has 3 pinned chats
            - `LABEL_LIMIT` (409): The account has 20 labels
            - `LABEL_EXISTS` (409): Another label has this name, ignoring case
            - `LABEL_NOT_FOUND` (404): The label doesn't exist or was deleted
            - `OUTBOX_ITEM_NOT_FOUND` (404): The account's outbox has no item with this ID
            - `OUTBOX_ALREADY_SENT` (409): The item is being sent or may have been sent, so it can't be canceled
            - `BATCH_NOT_FOUND` (404): No stored outbox item has this tag
            - `BATCH_NOT_COUNTED` (504): A batch is too large to count in time; a requested change was made
            - `OPT_OUT_NOT_FOUND` (404): The person is not on the account's opt-out list
            - `OUTBOX_FULL` (429): The account has 100,000 queued items, 256 MB of queued files, or half its storage queued
            - `NEW_CHAT_LIMIT` (429): The message would start a chat beyond the setting `new_chats_per_day`
            - `RECIPIENT_OPTED_OUT` (403): The recipient is on the account's opt-out list
            - `BOT_PAUSED` (409): The request has `unless_bot_paused`, and the chat is paused or has reached `bot_turns_per_hour`
            - `ACCOUNT_STORAGE_FULL` (429): The account's undelivered events and queued items have reached `--account-storage`
            - `INVALID_WEBHOOK` (400): A webhook field has an invalid value
            - `WEBHOOK_NOT_VERIFIED` (400): The endpoint failed the challenge for `verify_token`, or a bucket its test; see `message`
            - `WEBHOOK_NOT_FOUND` (404): The webhook doesn't exist for this key and account
            - `KEY_EXISTS` (409): An API key with this name already exists
            - `ALREADY_EXPIRED` (409): `expires_at` is in the past
            - `KEY_NOT_FOUND` (404): The cluster has no API key with this name
            - `NODE_NOT_FOUND` (404): The cluster has no node with this name
            - `ORDER_NOT_TAKEN` (503): etcd didn't accept the command
            - `UPGRADE_INCOMPLETE` (503): The feature needs a release that not all nodes are known to have
            - `ROLLBACK_KEPT` (409): The feature would prevent a rollback, and a node has `--keep-rollback`
            - `STORY_LIMIT` (429): The account's statuses would reach more than 256 different contacts in 24 hours
            - `STORY_PRIVACY` (409): The status privacy on the phone would change who gets the status or its deletion
            - `STORY_NO_RECIPIENTS` (422): Everyone in `to` was left out of the status; `message` gives the reasons
            - `STORY_NOT_FOUND` (404): The account has not posted a status with this ID through the API in the last 48 hours
        message: {type: string, description: An explanation for people. Don't parse it.}
        retryable:
          type: boolean
          description: >-
            Whether the request had no effect and can succeed if you retry it. After a 504, the outcome is unknown, and `message` explains
            how to retry.
        request_id: {type: string, description: "The request's ID, as in `X-Request-Id`."}
        whatsapp_code: {type: integer, description: "WhatsApp's own error code, if WhatsApp rejected the request."}
        applied: {type: array, description: The fields that were changed before the error., items: {type: string}}
        until: {type: string, format: date-time, description: When the restriction that caused the error ends.}
    EventName:
      type: string
      description: An event name, or `*` for the default set. Later releases add names.
      # generated: event name
      pattern: "^(message|message[.]sent|message[.]ack|message[.]reaction|message[.]edited|message[.]revoked|message[.]pinned|message[.]undecryptable|poll[.]vote|outbox[.]failed|outbox[.]delayed|outbox[.]canceled|contact[.]opted_out|contact[.]opted_in|session[.]status|session[.]qr|session[.]passkey|session[.]restriction|session[.]phone|session[.]history|profile[.]update|group[.]joined|group[.]left|group[.]participants|group[.]update|group[.]join_request|call[.]received|call[.]ended|chat[.]needs_person|chat[.]update|chat[.]cleared|chat[.]deleted|message[.]starred|label[.]update|chat[.]label|contact[.]update|chat[.]history|channel[.]message|story[.]viewed|chat[.]presence|[*])$"
      # end: event name
    FileData:
      type: object
      description: A file included in the request.
      additionalProperties: false
      required: [data]
      properties:
        data:
          type: string
          description: "Standard or URL-safe base64, or a base64 `data:` URL. Padding and line breaks are optional."
          pattern: "^(data:[A-Za-z0-9 ;=/.+_%-]{0,255};base64,)?([A-Za-z0-9+/_-]{4}[\\r\\n]*)*[A-Za-z0-9+/_-]{2,4}={0,2}[\\r\\n]*$"
        mimetype:
          type: [string, "null"]
          description: >-
            A document's media type. If it is missing or generic, such as `application/octet-stream`, it is detected from the name and
            content.
        filename: {type: [string, "null"], description: A document's file name. A missing or wrong extension is corrected.}
    FileFromMediaID:
      type: object
      description: A file identified by a Cloud API media ID.
      additionalProperties: false
      required: [media_id]
      properties:
        media_id: {type: string, description: An ID from a Cloud API route or callback., pattern: "^[0-9]{19,34}$"}
        mimetype:
          type: [string, "null"]
          description: >-
            A document's media type. If it is missing or generic, such as `application/octet-stream`, it is detected from the name and
            content.
        filename: {type: [string, "null"], description: A document's file name. A missing or wrong extension is corrected.}
    FileFromMessage:
      type: object
      description: The file of an earlier message. Reusing a received file requires the `read` scope.
      additionalProperties: false
      required: [message_id]
      properties:
        message_id: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
        chat: {description: The chat that the message is in., anyOf: [{$ref: "#/components/schemas/Recipient"}, {type: "null"}]}
        sender:
          description: The message's sender. Required if other people have used the same message ID.
          anyOf: [{$ref: "#/components/schemas/PersonAddress"}, {type: "null"}]
        mimetype:
          type: [string, "null"]
          description: >-
            A document's media type. If it is missing or generic, such as `application/octet-stream`, it is detected from the name and
            content.
        filename: {type: [string, "null"], description: A document's file name. A missing or wrong extension is corrected.}
    FileSource: {anyOf: [{$ref: "#/components/schemas/FileURL"}, {$ref: "#/components/schemas/FileData"}]}
    FileURL:
      type: object
      description: A file for the node to download.
      additionalProperties: false
      required: [url]
      properties:
        url:
          type: string
          description: The URL must have a public address, unless the nodes run with `--files-allow-private`.
          pattern: "^https?://"
        mimetype:
          type: [string, "null"]
          description: >-
            A document's media type. If it is missing or generic, such as `application/octet-stream`, it is detected from the name and
            content.
        filename: {type: [string, "null"], description: A document's file name. A missing or wrong extension is corrected.}
    ForwardMessageRequest:
      type: object
      additionalProperties: false
      required: [to, chat]
      properties:
        to: {$ref: "#/components/schemas/Recipient", description: The chat that receives the copy.}
        chat: {$ref: "#/components/schemas/Recipient", description: The chat that the original is in.}
        sender:
          description: "The original's sender, in case two messages have the same ID."
          anyOf: [{$ref: "#/components/schemas/PersonAddress"}, {type: "null"}]
    Group:
      type: object
      required: [id, subject, description, owner, role, size, announce, locked, join_approval, members_can_add, disappearing_seconds,
        community, created_at, suspended]
      properties:
        id: {$ref: "#/components/schemas/GroupID"}
        subject: {type: string, description: The group's name.}
        description: {type: [string, "null"]}
        owner: {description: The group's creator., oneOf: [{$ref: "#/components/schemas/Person"}, {type: "null"}]}
        role:
          type: [string, "null"]
          description: The account's role. `null` if it isn't a member, or if WhatsApp didn't report the role.
          enum: [member, admin, superadmin, null]
        size: {type: integer, description: The number of members., minimum: 0}
        announce: {type: boolean, description: Whether only admins can send messages.}
        locked: {type: boolean, description: Whether only admins can change the group's settings.}
        join_approval: {type: boolean, description: Whether an admin must approve people who use the invite link.}
        members_can_add: {type: boolean, description: Whether members who aren't admins can add people.}
        disappearing_seconds: {type: integer, description: "The timer for disappearing messages. `0` means off.", minimum: 0}
        community:
          type: [string, "null"]
          description: The JID of the community that the group belongs to. If it equals `id`, the group is itself a community.
        is_community: {type: boolean, description: Whether the group is a community.}
        is_announcement_group: {type: boolean, description: Whether the group is its community's announcement group.}
        created_at: {type: [string, "null"], format: date-time}
        suspended: {type: boolean, description: Whether WhatsApp has suspended the group.}
        participants: {type: array, items: {$ref: "#/components/schemas/GroupMember"}}
    GroupID: {type: string, description: A group's JID., pattern: "^[0-9]{1,20}(-[0-9]{1,20})?@g[.]us$"}
    GroupInvite:
      type: object
      required: [code, url]
      properties:
        code: {type: string}
        url: {type: string}
    GroupList:
      type: object
      required: [groups, next_cursor, complete, as_of]
      properties:
        groups: {type: array, items: {$ref: "#/components/schemas/Group"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
        complete:
          type: boolean
          description: >-
            `false` if there may be more groups. WhatsApp lists only 500 for some accounts, but you can still get the others by ID.
        as_of: {type: string, format: date-time, description: When the list was fetched from WhatsApp.}
    GroupMember:
      allOf:
        - {$ref: "#/components/schemas/Person"}
        - {type: object, required: [role], properties: {role: {type: string, enum: [member, admin, superadmin]}}}
    Health:
      type: object
      required: [status, service, node, version, whatsapp]
      properties:
        status: {type: string, const: ok}
        service: {type: string, const: session-manager}
        node: {type: string}
        version: {type: string}
        whatsapp: {type: string}
    JoinGroupRequest:
      type: object
      additionalProperties: false
      required: [code]
      properties:
        code:
          type: string
          description: An invite link, or the code at its end.
          pattern: "^(https://chat[.]whatsapp[.]com/(invite/)?)?[A-Za-z0-9]{8,40}([?].*)?$"
    JoinGroupResult:
      type: object
      required: [id, state]
      properties:
        id: {type: string}
        state: {type: string, description: "`requested` means that an admin must approve the request.", enum: [joined, requested]}
    KeyChats:
      type: [array, "null"]
      description: The JIDs of the chats that the key is limited to, or `null` if it can access all chats.
      items: {type: string}
    Keyword: {type: string, description: A word or a short phrase. It can't be in both lists., minLength: 1, maxLength: 50}
    LIDMapping:
      type: object
      required: [lid, phone]
      properties:
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        phone: {type: [string, "null"], description: "The person's number, in digits, or `null` if it is unknown."}
    LIDMappingList:
      type: object
      required: [lids, next_cursor]
      properties:
        lids: {type: array, items: {$ref: "#/components/schemas/LIDMapping"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    LinkingProgress:
      type: object
      description: The linking method in use, and the step that it has reached.
      required: [method, stage, expires_at]
      properties:
        method: {type: string, enum: [qr, code, passkey]}
        stage: {type: string, enum: [none, waiting, code, challenge, confirm]}
        expires_at: {type: [string, "null"], format: date-time}
    LinkPreview:
      type: object
      description: |-
        A link preview. With `title`, the node builds it from these fields and doesn't fetch the link's page.

        Otherwise, it reads Open Graph tags, Twitter card tags or HTML from the page's first 1 MiB, without running scripts. A picture can
        have 10 MB, and makes a large preview if it is at least 300 pixels wide. Previews are cached for 10 minutes, and failures for 2.
      additionalProperties: false
      properties:
        url:
          type: [string, "null"]
          description: The link to preview, exactly as it appears in `message`. Defaults to the first link.
        title: {type: [string, "null"], description: "Required with `description` or `image`."}
        description: {type: [string, "null"]}
        image:
          description: The picture, as a URL, a base64 `data:` URL or an object. If it can't be loaded, the preview has no picture.
          anyOf: [{type: string}, {$ref: "#/components/schemas/LinkPreviewImage"}, {type: "null"}]
    LinkPreviewImage:
      type: object
      description: Pass either `url` or `data`.
      additionalProperties: false
      properties:
        url: {type: [string, "null"], description: "The URL must have a public address, unless the nodes run with `--files-allow-private`."}
        data: {type: [string, "null"], description: "The picture in base64, or as a base64 `data:` URL."}
    Liveness:
      type: object
      required: [status]
      properties: {status: {type: string, const: ok}}
    Transcript:
      type: object
      description: The words of a voice note.
      required: [text]
      properties:
        text: {type: string, description: Empty if the provider heard no speech.}
    MarkReadRequest:
      type: object
      additionalProperties: false
      if: {required: [sender], properties: {sender: {type: string}}}
      then: {required: [message_ids]}
      properties:
        message_ids:
          type: array
          description: The messages to mark. Earlier messages of the chat stop counting as unread too. Omit it to mark the whole chat.
          minItems: 1
          maxItems: 256
          items: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
        sender:
          description: The sender of the messages. Required in a group if they are no longer stored.
          anyOf: [{$ref: "#/components/schemas/PersonAddress"}, {type: "null"}]
    MemberInvitation:
      type: object
      description: Present if the person can't be added directly and must be invited.
      required: [message_id, expires_at]
      properties:
        message_id: {type: [string, "null"], description: "The ID of the invitation message, or `null` if none was sent."}
        outbox_id: {type: string, description: "The outbox item that holds the invitation, if it couldn't leave during the request."}
        expires_at: {type: [string, "null"], format: date-time}
    MemberResult:
      type: object
      required: [phone, lid, ok, code, reason, invite]
      properties:
        phone: {type: [string, "null"]}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        ok: {type: boolean, description: Whether the action succeeded for this person.}
        code: {type: [integer, "null"], description: WhatsApp's status code for this person.}
        reason:
          type: [string, "null"]
          description: Why the action didn't succeed.
          enum: [ALREADY_MEMBER, NOT_MEMBER, PRIVACY, LEFT_RECENTLY, NOT_ON_WHATSAPP, BANNED, FULL, REQUESTED, OWNER, RECIPIENT_OPTED_OUT,
            NEW_CHAT_LIMIT, UNKNOWN, null]
        invite: {anyOf: [{$ref: "#/components/schemas/MemberInvitation"}, {type: "null"}]}
    MemberResultList: {type: array, items: {$ref: "#/components/schemas/MemberResult"}}
    MemberResults:
      type: object
      required: [results]
      properties: {results: {$ref: "#/components/schemas/MemberResultList"}}
    Mentions:
      description: >-
        The numbers or JIDs of people to mention, or `all` for everyone in the group. In the text, write each as `@5491100000001`.
      anyOf:
        - type: array
          maxItems: 1024
          items: {type: string, pattern: "^(all|(\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid)$"}
        - {type: string, pattern: "^(all|(\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid)?$"}
        - {type: "null"}
    MoveAccountRequest:
      type: object
      required: [node]
      properties: {node: {type: string, minLength: 1}}
    NewChatLock:
      type: object
      required: [active, type, until]
      properties:
        active: {type: boolean, description: Whether WhatsApp blocks new chats.}
        type: {type: [string, "null"], description: "WhatsApp's name for the lock, such as `RESTRICT_ALL_COMPANIONS`."}
        until: {type: [string, "null"], format: date-time, description: "When the lock ends, if WhatsApp says so."}
    NewChatQuota:
      type: object
      required: [total, used, status, cycle_ends_at]
      properties:
        total: {type: [integer, "null"], description: "How many chats the account may start in this cycle, or `null` if there is no quota."}
        used: {type: integer, description: How many of them it has started.}
        status: {type: [string, "null"], description: "`NONE`, `FIRST_WARNING`, `SECOND_WARNING` or `CAPPED`."}
        cycle_ends_at: {type: [string, "null"], format: date-time, description: When the quota is reset.}
    NewChatUsage:
      type: object
      required: [allowed, used, next_at, paused_until]
      properties:
        allowed: {type: [integer, "null"], description: "The setting `new_chats_per_day`, or `null` if there is no limit."}
        used: {type: [integer, "null"], description: "The chats started in the last 24 hours, or `null` if there is no limit."}
        next_at: {type: [string, "null"], format: date-time, description: "When the limit allows another chat, or `null` if it does now."}
        paused_until:
          type: [string, "null"]
          format: date-time
          description: Until when the outbox starts no chat because of a restriction by WhatsApp, or `null` if there is none.
    NewPoll:
      type: object
      additionalProperties: false
      required: [name, options]
      properties:
        name: {type: string, description: The question., minLength: 1, maxLength: 255}
        options: {type: array, minItems: 2, maxItems: 12, uniqueItems: true, items: {type: string, minLength: 1, maxLength: 100}}
        selectable:
          type: [integer, "null"]
          description: How many options a person can choose, up to the number of options. `0` means any number. Defaults to 1.
          minimum: 0
          maximum: 12
        multiple: {type: [boolean, "null"], description: "`true` is the same as setting `selectable` to 0."}
    OptOut:
      type: object
      required: [phone, lid, source, created_at]
      properties:
        phone: {type: [string, "null"], description: "The person's number, in digits, or `null` if it is unknown."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        source: {$ref: "#/components/schemas/OptOutSource"}
        created_at: {type: string, format: date-time, description: When the person was added to the list.}
        warning: {type: string, description: "Present in the response to `PUT` if the number isn't valid, and so may protect nobody."}
    ImportOptOutsRequest:
      type: object
      additionalProperties: false
      required: [numbers]
      properties:
        numbers: {type: array, minItems: 1, maxItems: 10000, description: Phone numbers or JIDs., items: {type: string}}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
    OptOutImport:
      type: object
      required: [results]
      properties:
        results: {type: array, items: {$ref: "#/components/schemas/OptOutImportResult"}}
        warning: {type: string, description: Present if a chat with a hidden number may be with one of these people. It isn't protected.}
    OptOutImportResult:
      type: object
      required: [input, result]
      properties:
        input: {type: string, description: The number as you passed it.}
        result: {type: string, enum: [added, already_listed, invalid]}
        phone: {type: [string, "null"], description: "The number as stored, or `null` if it is invalid or hidden."}
        warning: {type: string, description: "Present if the number is listed, but isn't valid in its country, and so may protect nobody."}
        error: {$ref: "#/components/schemas/OutboxError", description: Why the number is invalid.}
    FindingList:
      type: object
      required: [results, has_more]
      properties:
        results: {type: array, items: {$ref: "#/components/schemas/Finding"}}
        has_more: {type: boolean, description: Whether there are more results than `limit`.}
    Finding:
      description: A chat of one account that matches a search.
      type: object
      required: [cliente_id, label, account_phone, chat, message_id, found_in]
      properties:
        cliente_id: {$ref: "#/components/schemas/AccountID", description: The account's ID.}
        label: {type: [string, "null"], description: Your own name for the account.}
        account_phone: {type: [string, "null"], description: "The account's current or last number, as digits."}
        chat: {type: string, description: The JID of the person or group.}
        message_id: {type: [string, "null"], description: "The ID of the message or outbox item, or `null` if an address has matched."}
        found_in:
          type: array
          description: Where the account has a match.
          items: {type: string, enum: [chats, opt_outs, outbox, rejected_sends]}
    RejectedSendList:
      type: object
      required: [rejected_sends, next_cursor]
      properties:
        rejected_sends: {type: array, items: {$ref: "#/components/schemas/RejectedSend"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` of the next page, or `null` on the last page."}
    RejectedSend:
      description: A request to send that got an error, together with the identical requests that got the same error.
      type: object
      required: [timestamp, first_at, count, to_last_digits, code, route, sent_by, request_id, resolved_at]
      properties:
        timestamp: {type: string, format: date-time, description: When it was last rejected.}
        first_at: {type: string, format: date-time, description: When it was first rejected.}
        count: {type: integer, description: How often it was rejected.}
        to_last_digits:
          type: [string, "null"]
          description: The recipient's last four digits. `null` if the address was invalid, or a limit rejected the request unread.
        code: {type: string, description: "The error code. After `OUTCOME_UNKNOWN`, the message may have arrived."}
        route: {type: string, description: "The method and the route, such as `POST /send`."}
        sent_by: {type: [string, "null"], description: The name of the API key.}
        request_id: {type: string, description: "The last request's `X-Request-Id`. It is empty for a message from Chatwoot."}
        resolved_at:
          type: [string, "null"]
          format: date-time
          description: When a request with the same body or the same `Idempotency-Key` succeeded.
    OptOutList:
      type: object
      required: [opt_outs, next_cursor]
      properties:
        opt_outs: {type: array, items: {$ref: "#/components/schemas/OptOut"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` of the next page, or `null` on the last page."}
    OptOutSource:
      description: "`keyword` for a message from the person, and `api` for a request to this API."
      type: string
      enum: [keyword, api]
    OutboxCancellation:
      type: object
      required: [canceled]
      properties:
        canceled: {type: integer, description: The number of items that this request canceled.}
    CheckRecipientsRequest:
      type: object
      additionalProperties: false
      required: [to]
      properties:
        to: {type: array, maxItems: 500, items: {type: [string, "null"]}, description: "The numbers, as people wrote them."}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
        national: {type: [boolean, "null"], description: Reads a number without a plus as one of `default_country` wherever it can be.}
        allow_unlisted: {type: [boolean, "null"], description: Accepts a number that would otherwise be returned as `unlisted_number`.}
        forecast: {anyOf: [{$ref: "#/components/schemas/ForecastRequest"}, {type: "null"}]}
    ForecastRequest:
      type: object
      description: Asks when a batch would end. The batch can be larger than `to`, which may then be empty.
      additionalProperties: false
      required: [items]
      properties:
        items: {type: integer, minimum: 1, maximum: 1000000, description: The number of messages.}
        new_chats: {type: [integer, "null"], minimum: 0, maximum: 1000000, description: How many of them start a chat.}
        send_at: {type: [string, "null"], format: date-time, description: When they become due. The default is now.}
    RecipientChecks:
      type: object
      required: [results, opt_out_keywords]
      properties:
        results: {type: array, items: {$ref: "#/components/schemas/RecipientCheck"}}
        opt_out_keywords: {type: array, items: {type: string}, description: "The replies that opt a person out. Without any, STOP does nothing."}
        account_country: {type: string, description: "The country of the account's own number, such as `AR`. Absent if it isn't known."}
        ends_at: {type: string, format: date-time, description: "With `forecast`, about when the last message would leave."}
    RecipientCheck:
      type: object
      required: [to, verdict, number, corrected, new_chat]
      properties:
        to: {type: string, description: The text that you passed.}
        verdict:
          type: string
          description: Queue only `ok`, and `repeated` if the person should get several messages.
          enum: [ok, invalid, incomplete, rounded, ambiguous, repeated, opted_out]
        number: {type: [string, "null"], description: "The full number with a plus, to pass as `to`. `null` if it can't be read."}
        person: {type: string, description: "Equal for all forms of one number, also across requests. Absent without `number`."}
        corrected: {type: boolean, description: Whether a domestic prefix or text around the number was removed.}
        candidates: {type: array, items: {type: string}, description: "With `invalid`, the full numbers of a text that has several."}
        unlisted_number: {type: string, description: "With `invalid`, the full number if its length is possible but its range is unknown."}
        new_chat: {type: boolean, description: Whether a message would start a chat. Only an `ok` number can.}
        message: {type: string, description: An explanation for people. Don't parse it.}
    OutboxError:
      type: object
      required: [code, message]
      properties:
        code: {type: string, description: "The error code that `POST /send` would have returned, or a code that starts with `OUTBOX_`."}
        message: {type: string, description: An explanation for people. Don't parse it.}
    OutboxItem:
      type: object
      required: [id, state, to, tag, created_at, send_at, expires_at, waiting_for, message_id, error]
      properties:
        id: {type: string, description: The item's ID. Treat it as opaque.}
        state: {$ref: "#/components/schemas/OutboxState"}
        to: {type: string, description: The recipient that you passed. Empty after that person's data was deleted.}
        type:
          type: string
          description: >-
            The type that the node chose. Present only in the response to a request with the type `auto`.
            For a URL, it is a guess from the name, and the content decides when the item is sent.
        tag: {type: [string, "null"]}
        created_at: {type: string, format: date-time}
        send_at: {type: string, format: date-time}
        expires_at: {type: string, format: date-time}
        waiting_for:
          type: [string, "null"]
          description: >-
            Why an unfinished item hasn't been sent yet. `account` means that the account isn't `READY`, is suspended, or is recovering a gap.
          enum: [send_at, account, pace, sending_hours, new_chat_limit, restriction, retry, paused, null]
        message_id: {type: [string, "null"], description: "The message's ID, from the time that the item is `sending`."}
        error:
          description: Why the item failed or expired, or why its last attempt was postponed.
          anyOf: [{$ref: "#/components/schemas/OutboxError"}, {type: "null"}]
        content:
          description: The message, until it is sent or canceled. `null` for a key without the scope `read`, like the next ten fields.
          anyOf: [{$ref: "#/components/schemas/OutboxContent"}, {type: "null"}]
        ack_name:
          type: [string, "null"]
          description: The delivery status, as in `message.ack`. `null` while the item has no `message_id`.
          enum: [ERROR, PENDING, SERVER, DEVICE, READ, PLAYED, null]
        answered_at:
          type: [string, "null"]
          format: date-time
          description: When the recipient first wrote within 72 hours of the message, other than with an opt-out keyword.
        answer:
          type: [string, "null"]
          description: >-
            The recipient's first six messages in those 72 hours, after edits and deletions. Each starts a line, and is cut after 300
            characters. A message without text appears as its type, such as `[voice]`.
        replaced_by:
          type: [string, "null"]
          description: For a canceled item, the ID of an item with the same tag and recipient that was added in the following 12 hours.
        opted_out_at:
          type: [string, "null"]
          format: date-time
          description: When the recipient opted out, if that was within 72 hours of the message and they are still on the list.
        phone:
          type: [string, "null"]
          description: >-
            The recipient's number in digits, with its country code, and in WhatsApp's form once the account knows it. `null` for a group
            or a hidden number.
        name: {type: [string, "null"], description: "The person's name in the address book, or else their business or profile name."}
        callback_data:
          type: [string, "null"]
          description: The request's `callback_data`. `null` once the item is canceled, or its `message.sent` event is deleted.
        sent_at: {type: [string, "null"], format: date-time, description: When the message was sent.}
        sent_by:
          type: [string, "null"]
          description: The name of the API key that added the item. `null` if there was none, and for a key that is limited to chats.
        warning: {$ref: "#/components/schemas/OutboxWarning", description: Present only in the response to `POST /outbox`.}
        number_warning:
          type: string
          description: Present in the response to `POST /outbox` if the number is probably wrong. The item is stored anyway. Don't parse it.
    OutboxContent:
      type: object
      required: [type, text, caption, filename]
      properties:
        type: {type: string, description: "The message's type, as in `POST /send`."}
        text: {type: [string, "null"], description: "The text, the question of a poll, or the name of a place or of contact cards."}
        caption: {type: [string, "null"], description: "The caption of a file, or of an album's first item."}
        filename: {type: [string, "null"], description: "The file's name, if the request had one."}
    OutboxWarning:
      type: string
      description: "`MAY_EXPIRE`: the pace, the sending hours or a limit on new chats will probably hold an item past `expires_at`."
      enum: [MAY_EXPIRE]
    OutboxResult:
      type: string
      description: >-
        What became of a message after it was sent. `read` implies `delivered`. `undelivered`, `unread` and `unanswered` select the sent
        items to follow up. They leave out groups, people who have written since or are on the opt-out list, and items whose events were
        deleted. `replaced` selects the items with a `replaced_by`, and `current` all others.
      enum: [delivered, read, answered, opted_out, undelivered, unread, unanswered, replaced, current]
    OutboxFormat: {type: string, description: The format of a list of items., enum: [json, csv]}
    OutboxSeparator: {type: string, description: The separator of a CSV file. The default is `comma`., enum: [comma, semicolon]}
    Batch:
      type: object
      description: The outbox items that share a tag.
      required: [tag, paused, counts, errors, waiting_for, estimated_finish_at, expires_at, since]
      properties:
        tag: {type: string}
        paused: {type: boolean, description: Whether the batch is paused.}
        counts: {$ref: "#/components/schemas/BatchCounts"}
        errors: {type: object, description: The failed and expired items by error code., additionalProperties: {type: integer}}
        waiting_for: {type: [string, "null"], description: The `waiting_for` of the item that is due first.}
        estimated_finish_at:
          type: [string, "null"]
          format: date-time
          description: >-
            When the last item will probably have left or expired. `null` if the batch is finished or paused, or the account is offline.
        expires_at: {type: [string, "null"], format: date-time, description: When the next queued item expires.}
        since:
          type: [string, "null"]
          format: date-time
          description: The start of the period that the counts cover. Earlier items and events may have been deleted.
        warning: {$ref: "#/components/schemas/OutboxWarning"}
    BatchCounts:
      type: object
      description: The number of items in each state, and with each result. A key without the scope `read` doesn't get the results.
      required: [queued, sending, sent, failed, expired, canceled]
      properties:
        queued: {type: integer}
        sending: {type: integer}
        sent: {type: integer}
        failed: {type: integer}
        expired: {type: integer}
        canceled: {type: integer}
        delivered: {type: integer, description: Items that reached the recipient's phone.}
        read: {type: integer, description: Items that the recipient has read. People can turn read receipts off.}
        answered: {type: integer, description: Items with an `answered_at`.}
        opted_out: {type: integer, description: Items with an `opted_out_at`.}
        replaced: {type: integer, description: Items with a `replaced_by`. They also count as `canceled`.}
    BatchList:
      type: object
      required: [batches, next_cursor]
      properties:
        batches: {type: array, items: {$ref: "#/components/schemas/Batch"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` of the next page, or `null` on the last page."}
    UpdateBatchRequest:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        paused: {type: [boolean, "null"], description: "`true` pauses the batch, and `false` resumes it."}
        expires_at:
          type: [string, "null"]
          format: date-time
          description: The new expiry of all queued items. It must be in the future, and later than each `send_at`.
    OutboxItemList:
      type: object
      required: [items, next_cursor]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/OutboxItem"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` of the next page, or `null` on the last page."}
    OutboxState:
      type: string
      description: An item can be canceled only while it is `queued`. The states other than `queued` and `sending` are final.
      enum: [queued, sending, sent, failed, expired, canceled]
    OutboxTag:
      type: string
      description: Your name for a batch of items, by which you can follow, pause or cancel them.
      pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]{0,128}$"
    PairingCode:
      type: object
      required: [code, expires_at]
      properties:
        code:
          type: string
          description: "The code to type into WhatsApp, under **Linked devices > Link a device > Link with phone number instead**."
          pattern: "^[1-9A-Z]{4}-[1-9A-Z]{4}$"
        expires_at: {type: string, format: date-time}
    CreateLinkRequest:
      type: object
      additionalProperties: false
      properties:
        expires_in_seconds:
          type: [integer, "null"]
          minimum: 1
          maximum: 604800
          description: How long the URL works. The default is 3600. The URL never outlasts the API key that creates it.
        business_name:
          type: [string, "null"]
          pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]{0,80}$"
          description: The name by which the page identifies the sender of the link.
        return_url:
          type: [string, "null"]
          maxLength: 2048
          description: An http or https URL, to which the page leads once the phone is linked.
    HostedLink:
      type: object
      required: [url, expires_at]
      properties:
        url: {type: string, description: The page's URL. It is a path unless the nodes run with `--public-url`.}
        expires_at: {type: string, format: date-time, description: When the URL stops working.}
    LinkPageStatus:
      type: object
      required: [state, qr, pairing_code_active]
      properties:
        state:
          type: string
          enum: [waiting, qr, passkey, blocked]
          description: >-
            `waiting`: there is no QR code yet, or the phone is finishing. `passkey`: WhatsApp asks for the owner's passkey. `blocked`: the
            account is stopped, banned or has failed.
        qr: {type: [string, "null"], description: The QR code as a data URL of a PNG.}
        pairing_code_active: {type: boolean, description: Whether the last pairing code can still be entered.}
        expected_phone_ending: {type: string, description: "The last four digits of the setting `expected_phone`, if it is set."}
        wrong_phone: {type: boolean, description: Present if the last phone that tried to link was refused for its number.}
        business_name: {type: string, description: "The `business_name` of the link, if it has one."}
        return_url: {type: string, description: "The `return_url` of the link, if it has one."}
    PairingCodeRequest:
      type: object
      required: [phone]
      properties: {phone: {$ref: "#/components/schemas/PhoneNumber"}}
    ParticipantList: {type: array, minItems: 1, maxItems: 1023, items: {$ref: "#/components/schemas/PersonAddress"}}
    PasskeyAssertion:
      type: object
      required: [clientDataJSON, authenticatorData, signature]
      properties:
        clientDataJSON: {$ref: "#/components/schemas/Base64URL"}
        authenticatorData: {$ref: "#/components/schemas/Base64URL"}
        signature: {$ref: "#/components/schemas/Base64URL"}
    PasskeyCredential:
      type: object
      description: The result of calling `toJSON()` on a WebAuthn `PublicKeyCredential`.
      required: [id, rawId, response]
      properties:
        id: {type: string, minLength: 1}
        rawId: {$ref: "#/components/schemas/Base64URL"}
        type: {type: [string, "null"]}
        response: {$ref: "#/components/schemas/PasskeyAssertion"}
    PasskeyStatus:
      type: object
      required: [stage, request, code, expires_at]
      properties:
        stage: {type: string, enum: [none, challenge, confirm]}
        request:
          type: [object, "null"]
          description: The WebAuthn `PublicKeyCredentialRequestOptions` to sign, in the `challenge` stage.
          additionalProperties: true
        code: {type: [string, "null"], description: "The code to compare with the one on the phone, in the `confirm` stage."}
        expires_at: {type: [string, "null"], format: date-time}
    PauseWebhookRequest:
      type: object
      additionalProperties: false
      properties: {paused: {type: [boolean, "null"], default: true}}
    PendingMember:
      allOf:
        - {$ref: "#/components/schemas/Person"}
        - {type: object, required: [requested_at], properties: {requested_at: {type: [string, "null"], format: date-time}}}
    PendingMemberList:
      type: object
      required: [requests]
      properties: {requests: {type: array, items: {$ref: "#/components/schemas/PendingMember"}}}
    Person:
      type: object
      required: [phone, lid, jid]
      properties:
        phone: {type: [string, "null"], description: "The person's number, in digits, or `null` if it is unknown."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        jid: {type: string, description: "The address to pass as `to` in `POST /send`."}
    PersonRecord:
      type: object
      required: [source, data]
      properties:
        source: {type: string, description: "The table that has the record, such as `events`."}
        data:
          type: object
          additionalProperties: true
          description: An event's `id`, `event`, `timestamp` and `payload`, or the columns of a row, which can change between releases.
    PersonRecordList:
      type: object
      required: [records, next_cursor]
      properties:
        records: {type: array, items: {$ref: "#/components/schemas/PersonRecord"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    PersonAddress:
      type: string
      description: A phone number with its country code, or a person's JID. Numbers can contain spaces, hyphens, periods and parentheses.
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid)$"
    HistoryRequest:
      type: object
      additionalProperties: false
      properties:
        before:
          type: [string, "null"]
          description: The ID of a stored message of the chat. Defaults to the oldest one.
          pattern: "^[A-Za-z0-9.:=-]{1,128}$"
    RecoverMessageRequest:
      type: object
      additionalProperties: false
      required: [chat]
      properties:
        chat: {$ref: "#/components/schemas/Recipient"}
        sender:
          description: The message's sender. Required in a group.
          anyOf: [{$ref: "#/components/schemas/PersonAddress"}, {type: "null"}]
    PhoneRequest:
      type: object
      required: [id]
      properties:
        id: {type: string, description: "The `id` in the payload of the event that reports the phone's answer."}
    PhoneNumber:
      type: string
      description: A phone number with its country code. It can contain spaces, hyphens, periods and parentheses.
      pattern: "^(\\+|00)?[1-9]([ ().-]{0,3}[0-9]){6,14}$"
    PictureID:
      type: object
      required: [id]
      properties: {id: {type: string}}
    PinMessageRequest:
      type: object
      additionalProperties: false
      required: [chat]
      properties:
        chat: {$ref: "#/components/schemas/Recipient"}
        seconds:
          type: [integer, "null"]
          description: "How long the message stays pinned: 24 hours, 7 days or 30 days. Defaults to 7 days."
          enum: [86400, 604800, 2592000, null]
        sender:
          description: The message's sender. Required if the message is no longer stored.
          anyOf: [{$ref: "#/components/schemas/PersonAddress"}, {type: "null"}]
    Plan:
      type: object
      description: What an operator has imposed on an account. `null` means the node's default.
      required: [suspended, suspended_at, retention_seconds, storage_bytes, min_send_pace_ms, max_new_chats_per_day]
      properties:
        suspended: {type: boolean, description: Whether sends and the tenant's keys get `ACCOUNT_SUSPENDED`.}
        suspended_at: {type: [string, "null"], format: date-time, description: When the suspension began.}
        retention_seconds:
          type: [integer, "null"]
          description: How long the account's messages are kept. It can't exceed the node's `--events-retention`.
          minimum: 3600
          maximum: 315360000
        storage_bytes:
          type: [integer, "null"]
          format: int64
          description: The account's storage limit, which replaces the node's `--account-storage`.
          minimum: 1000000
          maximum: 1125899906842624
        min_send_pace_ms:
          type: [integer, "null"]
          description: The minimum time between messages. The account's `send_pace_ms` and the node's `--send-pace` can only raise it.
          minimum: 0
          maximum: 3600000
        max_new_chats_per_day:
          type: [integer, "null"]
          description: The maximum number of new chats in any 24 hours. The account's `new_chats_per_day` can only lower it.
          minimum: 1
          maximum: 100000
        transcribe_minutes_per_day:
          type: [integer, "null"]
          description: Replaces the node's `--transcribe-minutes`. Absent unless set. The first use prevents a rollback to release 1.1.
          minimum: 1
          maximum: 100000
    PlanDetails:
      allOf:
        - {$ref: "#/components/schemas/Plan"}
        - type: object
          required: [losses]
          properties:
            losses: {$ref: "#/components/schemas/SuspensionLosses"}
            warning: {type: string, description: Present if an ID without an account is suspended or resumed.}
    SuspensionLosses:
      type: object
      description: When the suspension, or one that begins now, starts to lose something. `null` means never.
      required: [outbox_at, events_at]
      properties:
        outbox_at: {type: [string, "null"], format: date-time, description: When the first queued item expires.}
        events_at: {type: [string, "null"], format: date-time, description: When the retention reaches the events of the suspension.}
    UpdatePlanRequest:
      type: object
      additionalProperties: false
      properties:
        suspended: {type: [boolean, "null"], description: "`true` suspends the account, and `false` resumes it."}
        retention_seconds:
          type: [integer, "null"]
          description: How long the account's messages are kept. It can't exceed the node's `--events-retention`.
          minimum: 3600
          maximum: 315360000
        storage_bytes:
          type: [integer, "null"]
          format: int64
          description: The account's storage limit, which replaces the node's `--account-storage`.
          minimum: 1000000
          maximum: 1125899906842624
        min_send_pace_ms:
          type: [integer, "null"]
          description: The minimum time between messages. The account's `send_pace_ms` and the node's `--send-pace` can only raise it.
          minimum: 0
          maximum: 3600000
        max_new_chats_per_day:
          type: [integer, "null"]
          description: The maximum number of new chats in any 24 hours. The account's `new_chats_per_day` can only lower it.
          minimum: 1
          maximum: 100000
        transcribe_minutes_per_day:
          type: [integer, "null"]
          description: Replaces the node's `--transcribe-minutes`. Absent unless set. The first use prevents a rollback to release 1.1.
          minimum: 1
          maximum: 100000
    PresenceRequest:
      type: object
      required: [state]
      properties: {state: {type: string, enum: [online, offline]}}
    ProfilePicture:
      type: object
      required: [url, id, expires_at]
      properties:
        url: {type: string, description: A URL on WhatsApp's servers. It needs no API key.}
        id: {type: string, description: Changes whenever the picture changes.}
        expires_at: {type: [string, "null"], format: date-time}
    QRCode:
      type: object
      required: [qr, expires_at]
      properties:
        qr: {$ref: "#/components/schemas/QRImage"}
        expires_at: {type: string, format: date-time, description: When the code expires.}
    QRImage: {type: string, description: "A PNG image as a `data:` URL.", pattern: "^data:image/png;base64,"}
    ReactionRequest:
      type: object
      additionalProperties: false
      required: [chat, emoji]
      properties:
        chat: {$ref: "#/components/schemas/RecipientOrChannel"}
        emoji: {type: [string, "null"], description: "One emoji. `null` or an empty string removes the reaction."}
        sender:
          description: The message's sender. Required if the message is no longer stored.
          anyOf: [{$ref: "#/components/schemas/PersonAddress"}, {type: "null"}]
    Readiness:
      type: object
      required: [status, node]
      properties:
        status: {type: string, const: ready}
        node: {type: string}
        message: {type: string}
    Recipient:
      type: [string, integer]
      description: >-
        A phone number with its country code, or the JID of a person or a group. Numbers can contain spaces, hyphens, periods and
        parentheses. A national number needs `default_country`.
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid|([0-9]{1,40}|[0-9]{1,20}-[0-9]{1,19})@g[.]us|[(0][0-9 ().-]{4,24})$"
      minimum: 10000
      maximum: 999999999999999
    RedriveResult:
      type: object
      required: [redriven]
      properties:
        redriven:
          type: integer
          description: >-
            The number of events queued. If queuing takes more than 3 seconds, this is the number so far, and the node continues with the
            rest.
          minimum: 0
    ReplyTarget:
      description: |-
        The ID of the message to quote: one of the same chat, or one that the recipient wrote in a group that the API key may read. If that
        message is no longer stored, pass an object with its sender and text. Without a text, nothing is quoted.
      anyOf: [{type: string, pattern: "^[A-Za-z0-9-]{0,128}$"}, {$ref: "#/components/schemas/ReplyToMessage"}, {type: "null"}]
    ReplyToMessage:
      type: object
      description: A message to quote that may no longer be stored.
      additionalProperties: false
      required: [id]
      properties:
        id: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
        sender:
          type: [string, "null"]
          description: The sender's phone number or JID. An empty value is ignored.
          pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid)?$"
        text: {type: [string, "null"]}
    Scope: {type: string, enum: [read, send, control, webhooks, operator, metrics]}
    SendAlbumRequest:
      type: object
      description: Images and videos that phones show as one group. `reply_to` and `mentions` apply to the first item.
      additionalProperties: false
      required: [to, type, items]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: album}
        items: {type: array, minItems: 2, maxItems: 30, items: {$ref: "#/components/schemas/AlbumItem"}}
        convert: {$ref: "#/components/schemas/Convert"}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: &typingMs
          type: [number, "null"]
          description: How long to show a typing indicator before sending, in milliseconds.
          minimum: 0
          maximum: 10000
        expires_in_seconds: &expiresInSeconds
          type: [integer, "null"]
          description: When the message disappears. `0` means never. Defaults to the chat's timer.
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
    SendContactsRequest:
      type: object
      description: One or more contact cards.
      additionalProperties: false
      required: [to, type, contacts]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: contact}
        contacts: &contactCards
          type: array
          minItems: 1
          maxItems: 100
          items: {anyOf: [{$ref: "#/components/schemas/ContactCardFields"}, {$ref: "#/components/schemas/ContactCardVCard"}]}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms:
          type: [number, "null"]
          description: How long to show a typing indicator before sending, in milliseconds.
          minimum: 0
          maximum: 10000
        expires_in_seconds:
          type: [integer, "null"]
          description: When the message disappears. `0` means never. Defaults to the chat's timer.
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
    SendFileForm:
      type: object
      description: >-
        A file upload. It takes the same fields as `SendFileRequest`, and requires `file`. An album takes those of `SendAlbumRequest`, and
        `files` instead of `file`. Encode objects as JSON, and repeat `mentions` for each person.
      additionalProperties: false
      required: [to, type]
      properties:
        to: {$ref: "#/components/schemas/ChatOrChannelAddress"}
        type: &formType
          type: string
          description: >-
            How phones show the file. A `gif` is a silent video that loops, and a `video_note` is a round video. With `auto`, the node
            chooses by the content of an upload or a URL, and the response has `type`. Other sources need a specific type.
          enum: [image, video, gif, video_note, document, sticker, audio, voice, auto, album]
        file: {type: string, format: binary, description: "The file to send, of up to 100 MB by default (`--media-max`).", minLength: 1}
        caption: &formCaption {type: string, description: "The text to show with an `image`, `video`, `gif` or `document`."}
        mimetype: &formMimetype
          type: string
          description: >-
            A document's media type. If it is missing or generic, such as `application/octet-stream`, it is detected from the name and
            content.
        filename: &formFilename {type: string, description: A document's file name. A missing or wrong extension is corrected.}
        view_once: &formViewOnce {type: boolean, description: "Lets the recipient open an `image`, `video` or `voice` note only once."}
        convert: &formConvert
          type: boolean
          description: >-
            By default, a file is converted only if phones can't play it. `true` also re-encodes HEVC video as H.264. `false` sends the
            bytes unchanged, including their metadata.
        items: &formItems
          type: array
          description: The items of an `album`.
          minItems: 2
          maxItems: 30
          items: {$ref: "#/components/schemas/AlbumFormItem"}
        files:
          type: array
          description: The files of an `album`, in the order of its items. They can have up to 100 MB in total by default (`--media-max`).
          maxItems: 30
          items: {type: string, format: binary}
        reply_to: &formReplyTo
          anyOf:
            - {type: string, pattern: "^[A-Za-z0-9-]{0,63}[A-DF-Za-df-z][A-Za-z0-9-]{0,64}$"}
            - {$ref: "#/components/schemas/ReplyToMessage"}
          description: The ID of the message to quote, or an object. An ID that looks like a number must be passed in an object.
        mentions: &formMentions
          type: array
          items: {type: string, pattern: "^(all|(\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid)$"}
          description: The people to mention. Each takes one part, and a form must have fewer than 100 parts.
        typing_ms: &formTypingMs
          type: integer
          description: How long to show a typing indicator before sending, in milliseconds.
          minimum: 0
          maximum: 10000
        expires_in_seconds: &formExpiresInSeconds
          type: integer
          description: When the message disappears. `0` means never. Defaults to the chat's timer.
          enum: [0, 86400, 604800, 7776000]
        callback_data: {type: string, maxLength: 512}
        by_person: {type: boolean, description: Whether a person wrote the message.}
        markdown: {type: boolean, description: Whether to convert captions from Markdown.}
        unless_bot_paused: {type: boolean, description: "Whether to reject the message if the bot is paused. Only for `POST /send`."}
        default_country: {$ref: "#/components/schemas/DefaultCountry"}
        choices: {$ref: "#/components/schemas/Choices"}
    SendFileRequest:
      type: object
      description: A file, given by URL, as base64 or by reference to an earlier message.
      additionalProperties: false
      required: [to, type, file]
      properties:
        to: {$ref: "#/components/schemas/RecipientOrChannel"}
        type: &fileType
          type: string
          description: >-
            How phones show the file. A `gif` is a silent video that loops, and a `video_note` is a round video. With `auto`, the node
            chooses by the content of an upload or a URL, and the response has `type`. Other sources need a specific type.
          enum: [image, video, gif, video_note, document, sticker, audio, voice, auto]
        file: &fileSource
          description: The file to send, of up to 100 MB by default (`--media-max`). The outbox accepts 16 MiB as base64.
          anyOf:
            - {$ref: "#/components/schemas/FileURL"}
            - {$ref: "#/components/schemas/FileData"}
            - {$ref: "#/components/schemas/FileFromMessage"}
            - {$ref: "#/components/schemas/FileFromMediaID"}
        caption: &fileCaption {type: [string, "null"], description: "The text to show with an `image`, `video`, `gif` or `document`."}
        mimetype: &fileMimetype
          type: [string, "null"]
          description: >-
            A document's media type. If it is missing or generic, such as `application/octet-stream`, it is detected from the name and
            content.
        filename: &fileFilename {type: [string, "null"], description: A document's file name. A missing or wrong extension is corrected.}
        view_once: &fileViewOnce
          type: [boolean, "null"]
          description: Lets the recipient open an `image`, `video` or `voice` note only once.
        convert: {$ref: "#/components/schemas/Convert"}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms:
          type: [number, "null"]
          description: How long to show a typing indicator before sending, in milliseconds.
          minimum: 0
          maximum: 10000
        expires_in_seconds:
          type: [integer, "null"]
          description: When the message disappears. `0` means never. Defaults to the chat's timer.
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
        choices: &fileChoices {anyOf: [{$ref: "#/components/schemas/Choices"}, {type: "null"}]}
      if: {properties: {type: {enum: [video_note, sticker, audio, voice]}}}
      then: {properties: {caption: {maxLength: 0}}}
      not: {properties: {type: {const: auto}, file: {anyOf: [{required: [message_id]}, {required: [media_id]}]}}}
    SendingHours:
      type: object
      description: A daily window in local time. If `to` is earlier than `from`, the window ends on the next day. They can't be equal.
      additionalProperties: false
      required: [from, to, timezone]
      properties:
        from: {type: string, description: "When the window opens, such as `09:00`.", pattern: "^([01][0-9]|2[0-3]):[0-5][0-9]$"}
        to: {type: string, description: "When the window closes, such as `20:00`.", pattern: "^(([01][0-9]|2[0-3]):[0-5][0-9]|24:00)$"}
        timezone: {type: string, description: "An IANA time zone, such as `America/Argentina/Buenos_Aires`."}
        days:
          type: [array, "null"]
          description: The days on which the window opens. Defaults to every day.
          minItems: 1
          items: {type: string, enum: [mon, tue, wed, thu, fri, sat, sun]}
    OutageList:
      type: object
      required: [outages]
      properties:
        outages: {type: array, items: {$ref: "#/components/schemas/Outage"}}
    Outage:
      type: object
      description: A time in which an account that had been `READY` wasn't.
      required: [from, to, state, message]
      properties:
        from: {type: string, format: date-time, description: When the outage began.}
        to: {type: [string, "null"], format: date-time, description: "When the account was `READY` again, or `null` if it isn't yet."}
        state: {$ref: "#/components/schemas/AccountState"}
        message: {type: [string, "null"], description: "The cause, if it is known."}
    SendingLimits:
      type: object
      required: [send_pace_ms, outbox_pace_ms, new_chats, quota, lock, checked_at]
      properties:
        send_pace_ms: {type: integer, description: "The longer of the setting `send_pace_ms` and the node's `--send-pace`."}
        outbox_pace_ms: {type: integer, description: The setting `outbox_pace_ms`.}
        new_chats: {$ref: "#/components/schemas/NewChatUsage"}
        quota:
          description: WhatsApp's quota of new chats, or `null` if it is unknown.
          anyOf: [{$ref: "#/components/schemas/NewChatQuota"}, {type: "null"}]
        lock:
          description: WhatsApp's lock on new chats, or `null` if it is unknown.
          anyOf: [{$ref: "#/components/schemas/NewChatLock"}, {type: "null"}]
        checked_at: {type: [string, "null"], format: date-time, description: When the node last asked WhatsApp.}
    SendLocationRequest:
      type: object
      description: A location.
      additionalProperties: false
      required: [to, type, latitude, longitude]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: location}
        latitude: {type: number, minimum: -90, maximum: 90}
        longitude: {type: number, minimum: -180, maximum: 180}
        name: {type: [string, "null"]}
        address: {type: [string, "null"]}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms:
          type: [number, "null"]
          description: How long to show a typing indicator before sending, in milliseconds.
          minimum: 0
          maximum: 10000
        expires_in_seconds:
          type: [integer, "null"]
          description: When the message disappears. `0` means never. Defaults to the chat's timer.
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
    SendPollRequest:
      type: object
      description: A poll. Votes arrive as `poll.vote` events.
      additionalProperties: false
      required: [to, type, poll]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: poll}
        poll: {$ref: "#/components/schemas/NewPoll"}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms:
          type: [number, "null"]
          description: How long to show a typing indicator before sending, in milliseconds.
          minimum: 0
          maximum: 10000
        expires_in_seconds:
          type: [integer, "null"]
          description: When the message disappears. `0` means never. Defaults to the chat's timer.
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
    SendRequest:
      description: A message to send. `type` selects the kind of message, and defaults to `text`.
      anyOf:
        - {$ref: "#/components/schemas/SendTextRequest"}
        - {$ref: "#/components/schemas/SendFileRequest"}
        - {$ref: "#/components/schemas/SendAlbumRequest"}
        - {$ref: "#/components/schemas/SendLocationRequest"}
        - {$ref: "#/components/schemas/SendContactsRequest"}
        - {$ref: "#/components/schemas/SendPollRequest"}
    SendResult:
      type: object
      description: A sent message. If the request had only `to` and `message`, the response has only `ok` and `message_id`.
      required: [ok, message_id]
      properties:
        ok: {type: boolean, const: true}
        message_id: {type: string}
        server_id: {type: integer, description: "For a post in a channel, its number there. It is present even for a plain text."}
        type:
          type: string
          description: >-
            The type that the node chose. Present only in the response to a request with the type `auto`.
            For a URL, a replayed response has a guess from its name.
        message_ids:
          type: array
          items: {type: string}
          description: The IDs of an album's items, in order. Each has its own `message.sent` event, with `message_id` in `album`.
        timestamp: {type: [string, "null"], format: date-time, description: "When WhatsApp accepted it, or `null` if WhatsApp didn't say."}
        chat: {type: [string, "null"], description: "The chat's JID, which you can pass as `to`."}
        phone: {type: [string, "null"]}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
    SendStatus:
      type: object
      required: [message_id, state, at]
      properties:
        message_id: {type: string}
        state:
          type: string
          description: "`unknown` means that the message isn't in the account's stored events."
          enum: [pending, sent, delivered, read, played, failed, unknown]
        at: {type: [string, "null"], format: date-time, description: When the message reached this state.}
        error: {$ref: "#/components/schemas/MessageRejection", description: Present only in the state `failed`.}
        times:
          type: object
          description: With `times=true`, when the message reached each state. A state that WhatsApp didn't report is missing.
          additionalProperties: {type: string, format: date-time}
    SendTextRequest:
      type: object
      description: A text message. If the body has a `cliente_id`, it must match the account of the request.
      required: [to, message]
      properties:
        to: {$ref: "#/components/schemas/RecipientOrChannel"}
        type: {type: [string, "null"], enum: [text, null]}
        message: {type: string, minLength: 1, maxLength: 65536}
        link_preview:
          description: >-
            `true` adds a preview of the first link, which the node fetches from its page. If the preview fails, the text is sent without
            it.
          anyOf: [{type: boolean}, {$ref: "#/components/schemas/LinkPreview"}, {type: "null"}]
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms:
          type: [number, "null"]
          description: How long to show a typing indicator before sending, in milliseconds.
          minimum: 0
          maximum: 10000
        expires_in_seconds:
          type: [integer, "null"]
          description: When the message disappears. `0` means never. Defaults to the chat's timer.
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
        choices: {anyOf: [{$ref: "#/components/schemas/Choices"}, {type: "null"}]}
    # The requests of POST /outbox. allOf can't extend a schema that rejects unknown fields, so these repeat its fields as YAML aliases.
    OutboxRequest:
      description: A message to queue. It has the fields of `SendRequest`, plus `send_at`, `expires_at` and `tag`.
      anyOf:
        - {$ref: "#/components/schemas/OutboxTextRequest"}
        - {$ref: "#/components/schemas/OutboxFileRequest"}
        - {$ref: "#/components/schemas/OutboxAlbumRequest"}
        - {$ref: "#/components/schemas/OutboxLocationRequest"}
        - {$ref: "#/components/schemas/OutboxContactsRequest"}
        - {$ref: "#/components/schemas/OutboxPollRequest"}
    OutboxTextRequest:
      description: A text message.
      allOf:
        - {$ref: "#/components/schemas/SendTextRequest"}
        - type: object
          properties:
            to: {$ref: "#/components/schemas/Recipient"}
            send_at: &sendAt
              type: [string, "null"]
              format: date-time
              description: The earliest time to send the message, with an offset, and at most 90 days ahead. Defaults to now.
            expires_at: &expiresAt
              type: [string, "null"]
              format: date-time
              description: >-
                When the item expires if it hasn't been sent. Defaults to 24 hours after `send_at`, so a `send_at` more than 24 hours ago
                gets 400 without this field.
            tag: &tag {anyOf: [{$ref: "#/components/schemas/OutboxTag"}, {type: "null"}]}
    OutboxAlbumRequest:
      type: object
      description: An album. Uploaded files can have 16 MiB in total.
      additionalProperties: false
      required: [to, type, items]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: album}
        items: {type: array, minItems: 2, maxItems: 30, items: {$ref: "#/components/schemas/AlbumItem"}}
        convert: {$ref: "#/components/schemas/Convert"}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: *typingMs
        expires_in_seconds: *expiresInSeconds
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
        send_at: *sendAt
        expires_at: *expiresAt
        tag: *tag
    OutboxContactsRequest:
      type: object
      description: One or more contact cards.
      additionalProperties: false
      required: [to, type, contacts]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: contact}
        contacts: *contactCards
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: *typingMs
        expires_in_seconds: *expiresInSeconds
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
        send_at: *sendAt
        expires_at: *expiresAt
        tag: *tag
    OutboxFileForm:
      type: object
      description: A file upload of up to 16 MiB, or an album of that size in total. See `SendFileForm`.
      additionalProperties: false
      required: [to, type]
      properties:
        to: {$ref: "#/components/schemas/ChatAddress"}
        type: *formType
        file: {type: string, format: binary, description: "The file to send, of up to 16 MiB.", minLength: 1}
        caption: *formCaption
        mimetype: *formMimetype
        filename: *formFilename
        view_once: *formViewOnce
        convert: *formConvert
        items: *formItems
        files:
          type: array
          description: The files of an `album`, in the order of its items. They can have up to 16 MiB in total.
          maxItems: 30
          items: {type: string, format: binary}
        reply_to: *formReplyTo
        mentions: *formMentions
        typing_ms: *formTypingMs
        expires_in_seconds: *formExpiresInSeconds
        callback_data: {type: string, maxLength: 512}
        by_person: {type: boolean, description: Whether a person wrote the message.}
        markdown: {type: boolean, description: Whether to convert captions from Markdown.}
        unless_bot_paused: {type: boolean, description: "Whether to reject the message if the bot is paused. Only for `POST /send`."}
        default_country: {$ref: "#/components/schemas/DefaultCountry"}
        choices: {$ref: "#/components/schemas/Choices"}
        send_at: {type: string, format: date-time, description: As in `OutboxTextRequest`.}
        expires_at: {type: string, format: date-time, description: As in `OutboxTextRequest`.}
        tag: {$ref: "#/components/schemas/OutboxTag"}
    OutboxFileRequest:
      type: object
      description: A file. As base64, it can have up to 16 MiB before encoding.
      additionalProperties: false
      required: [to, type, file]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: *fileType
        file: *fileSource
        caption: *fileCaption
        mimetype: *fileMimetype
        filename: *fileFilename
        view_once: *fileViewOnce
        convert: {$ref: "#/components/schemas/Convert"}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: *typingMs
        expires_in_seconds: *expiresInSeconds
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
        choices: *fileChoices
        send_at: *sendAt
        expires_at: *expiresAt
        tag: *tag
      if: {properties: {type: {enum: [video_note, sticker, audio, voice]}}}
      then: {properties: {caption: {maxLength: 0}}}
      not: {properties: {type: {const: auto}, file: {anyOf: [{required: [message_id]}, {required: [media_id]}]}}}
    OutboxLocationRequest:
      type: object
      description: A location.
      additionalProperties: false
      required: [to, type, latitude, longitude]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: location}
        latitude: {type: number, minimum: -90, maximum: 90}
        longitude: {type: number, minimum: -180, maximum: 180}
        name: {type: [string, "null"]}
        address: {type: [string, "null"]}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: *typingMs
        expires_in_seconds: *expiresInSeconds
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
        send_at: *sendAt
        expires_at: *expiresAt
        tag: *tag
    OutboxPollRequest:
      type: object
      description: A poll.
      additionalProperties: false
      required: [to, type, poll]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: poll}
        poll: {$ref: "#/components/schemas/NewPoll"}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: *typingMs
        expires_in_seconds: *expiresInSeconds
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        by_person: {$ref: "#/components/schemas/ByPerson"}
        markdown: {$ref: "#/components/schemas/Markdown"}
        unless_bot_paused: {$ref: "#/components/schemas/UnlessBotPaused"}
        default_country: {anyOf: [{$ref: "#/components/schemas/DefaultCountry"}, {type: "null"}]}
        send_at: *sendAt
        expires_at: *expiresAt
        tag: *tag
    SetGroupPictureForm:
      type: object
      required: [file]
      properties: {file: {type: string, format: binary}}
    SetGroupPictureRequest:
      type: object
      additionalProperties: false
      required: [file]
      properties: {file: {$ref: "#/components/schemas/FileSource"}}
    TypingRequest:
      type: object
      additionalProperties: false
      required: [state]
      properties:
        state: {type: string, enum: [typing, recording, paused]}
        seconds:
          type: [integer, "null"]
          description: How long the node renews the indicator, unless the account writes in the chat first. Not with `paused`.
          minimum: 0
          maximum: 120
        unless_bot_paused:
          type: [boolean, "null"]
          description: Whether to show nothing, and respond with `BOT_PAUSED` or `RECIPIENT_OPTED_OUT`, if a send with this field would.
    Subgroup:
      type: object
      required: [id, subject, size, is_announcement_group]
      properties:
        id: {$ref: "#/components/schemas/GroupID"}
        subject: {type: string, description: The group's name.}
        size: {type: [integer, "null"], description: "The number of members, or `null` if WhatsApp doesn't report it.", minimum: 1}
        is_announcement_group: {type: boolean, description: Whether the group is the community's announcement group.}
    SubgroupList:
      type: object
      required: [subgroups, next_cursor]
      properties:
        subgroups: {type: array, items: {$ref: "#/components/schemas/Subgroup"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    UpdateGroupRequest:
      type: object
      description: Change at least one setting. `null` leaves a setting unchanged, except that it deletes the description.
      additionalProperties: false
      minProperties: 1
      properties:
        subject: {type: [string, "null"], description: The group's name., minLength: 1, maxLength: 100}
        description: {type: [string, "null"], maxLength: 2048}
        announce: {type: [boolean, "null"], description: Whether only admins can send messages.}
        locked: {type: [boolean, "null"], description: Whether only admins can change the group's settings.}
        join_approval: {type: [boolean, "null"], description: Whether an admin must approve people who use the invite link.}
        members_can_add: {type: [boolean, "null"], description: Whether members who aren't admins can add people.}
        disappearing_seconds:
          type: [integer, "null"]
          description: The timer for disappearing messages. `0` means off.
          enum: [0, 86400, 604800, 7776000, null]
    UpdateMembersRequest:
      type: object
      additionalProperties: false
      required: [action, participants]
      if: {required: [invite], properties: {invite: {const: true}}}
      then: {properties: {action: {const: add}}}
      properties:
        action: {type: string, enum: [add, remove, promote, demote]}
        participants: {$ref: "#/components/schemas/ParticipantList"}
        invite:
          type: [boolean, "null"]
          description: Whether to send an invitation message to people who can't be added directly. Valid only when adding people.
    UpdateSettingsRequest:
      type: object
      additionalProperties: false
      properties:
        # generated: settings patch
        proxy:
          type: [string, "null"]
          pattern: "^((socks5h?|http)://([^\\s/?#]+@)?([^\\s/?#@:\\[\\]]+|\\[[0-9A-Fa-f:.]+\\]):(6553[0-5]|655[0-2][0-9]|65[0-4][0-9]{2}|6[0-4][0-9]{3}|[1-5][0-9]{4}|[1-9][0-9]{0,3})/?)?$"
          description: >-
            The proxy for connections to WhatsApp, from the next login: `socks5://` or `http://`, then optionally `USER:PASSWORD@`, then
            `HOST:PORT`. Responses mask the password. `null` uses the node's `--proxy`. Defaults to `null`.
        device_name:
          type: [string, "null"]
          pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]{0,50}$"
          description: >-
            The name in the phone's list of linked devices. Applies from the next link, with a new QR code. Defaults to `null`.
        reject_calls:
          type: [boolean, "null"]
          description: >-
            Rejects incoming calls with a busy signal. Defaults to `false`.
        reject_calls_text:
          type: [string, "null"]
          maxLength: 4096
          description: >-
            A message for callers that `reject_calls` rejected, unless it is empty. Each gets it at most once an hour. Defaults to `""`.
        mark_read:
          type: [boolean, "null"]
          description: >-
            Marks incoming messages as read. Defaults to `false`.
        send_pace_ms:
          type: [integer, "null"]
          minimum: 0
          maximum: 3600000
          description: >-
            The minimum time between messages, in milliseconds, plus up to 50% jitter. An early send gets 429 `RATE_LIMITED`, or waits if it
            has `Prefer: wait=SECONDS`. A retry of a message that may have been sent doesn't wait. Defaults to `0`.
        history:
          type: [string, "null"]
          enum: [none, recent, full, null]
          description: >-
            `recent` or `full` imports the phone's messages at the next link. Defaults to `"none"`.
        label:
          type: [string, "null"]
          pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]{0,100}$"
          description: >-
            Your name for the account. It is returned with the account and in lists. Defaults to `null`.
        link_previews:
          type: [boolean, "null"]
          description: >-
            Adds a link preview to Cloud API texts that have `preview_url`. `POST /send` uses its own `link_preview` field. Defaults to
            `false`.
        pause_bot_minutes:
          type: [integer, "null"]
          minimum: 0
          maximum: 43200
          description: >-
            How long a message from the phone, or with `by_person`, pauses the bot in its private chat. With 0, no message does. Defaults to
            `0`.
        bot_turns_per_hour:
          type: [integer, "null"]
          minimum: 0
          maximum: 1000
          description: >-
            How often a bot may answer in one chat within an hour before the chat needs a person. With 0, there is no limit. Defaults to
            `0`.
        keep_active:
          type: [boolean, "null"]
          description: >-
            Goes online for five minutes a day, so that the account stays linked. Defaults to `true`.
        expected_phone:
          type: [string, "null"]
          pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){6,14})?$"
          description: >-
            The only number that the next link accepts, with its country code. `null` allows any. Defaults to `null`.
        outbox_pace_ms:
          type: [integer, "null"]
          minimum: 0
          maximum: 3600000
          description: >-
            The minimum time between messages from the outbox, in milliseconds, plus up to 50% jitter. A lower value applies immediately.
            `send_pace_ms` also applies. Defaults to `3000`.
        sending_hours:
          anyOf: [{$ref: "#/components/schemas/SendingHours"}, {type: "null"}]
          description: >-
            The daily window in which the outbox sends, such as
            `{"from":"09:00","to":"20:00","timezone":"Europe/Madrid","days":["mon","tue"]}`. If `to` is earlier than `from`, the window ends
            on the next day. `days` is optional, and names the days on which it opens. An update replaces the whole object. `null` allows
            any time. Defaults to `null`.
        new_chats_per_day:
          type: [integer, "null"]
          minimum: 0
          maximum: 100000
          description: >-
            The maximum number of new chats that the account starts in any 24 hours. Beyond it, `POST /send` gets 429 `NEW_CHAT_LIMIT` and
            the outbox waits. `null` or `0` means no limit. Defaults to `null`.
        opt_out_keywords:
          type: [array, "null"]
          maxItems: 50
          items: {$ref: "#/components/schemas/Keyword"}
          description: >-
            Words or phrases of up to 50 characters. A private message that is just one of them, ignoring case, accents, spaces, punctuation
            and emoji, adds its sender to the opt-out list. A keyword without letters or digits matches the same symbols, in any skin tone.
            Defaults to `[]`.
        opt_in_keywords:
          type: [array, "null"]
          maxItems: 50
          items: {$ref: "#/components/schemas/Keyword"}
          description: >-
            Like `opt_out_keywords`, but removes the sender from the opt-out list. A keyword can't be in both lists. Defaults to `[]`.
        opt_out_reply:
          type: [string, "null"]
          maxLength: 4096
          description: >-
            A message that is sent once to a person who opts out with a keyword, unless it is empty. Defaults to `""`.
        reply_after_opt_out:
          type: [boolean, "null"]
          description: >-
            Lets a person answer someone who writes again after opting out, with `by_person`. Defaults to `false`.
        recover_missed:
          type: [boolean, "null"]
          description: >-
            Recovers the messages from while the account was unlinked, when the same number is linked again. Defaults to `true`.
        ignore_groups:
          type: [boolean, "null"]
          description: >-
            Acknowledges incoming group messages without storing or delivering them. Defaults to `false`.
        transcription:
          type: [string, "null"]
          enum: ["off", auto, af, am, ar, as, az, ba, be, bg, bn, bo, br, bs, ca, cs, cy, da, de, el, en, es, et, eu, fa, fi, fo, fr, gl,
            gu, ha, he, hi, hr, ht, hu, hy, id, is, it, ja, ka, kk, km, kn, ko, la, lb, ln, lo, lt, lv, mg, mi, mk, ml, mn, mr, ms,
            mt, my, ne, nl, nn, "no", oc, pa, pl, ps, pt, ro, ru, sa, sd, si, sk, sl, sn, so, sq, sr, su, sv, sw, ta, te, tg, th,
            tk, tl, tr, tt, uk, ur, uz, vi, yi, yo, zh, null]
          description: >-
            `auto`, or a language code such as `es`, lets callers get voice notes as text. Defaults to `"off"`.
        # end: settings patch
        warning: {description: "Ignored, so that you can send a response back."}
    UpdateWebhookRequest:
      type: object
      additionalProperties: false
      properties:
        url: {anyOf: [{$ref: "#/components/schemas/WebhookURL"}, {type: "null"}]}
        events:
          type: [array, "null"]
          description: "The events to deliver. The default is `[\"*\"]`, except for the `cloud` format."
          minItems: 1
          maxItems: 50
          items: {$ref: "#/components/schemas/EventName"}
        headers: {anyOf: [{$ref: "#/components/schemas/WebhookHeadersInput"}, {type: "null"}]}
        metadata: {anyOf: [{$ref: "#/components/schemas/WebhookMetadataInput"}, {type: "null"}]}
        ignore:
          type: [array, "null"]
          description: Chats to skip, by number, JID or suffix. `@g.us` skips all groups.
          maxItems: 50
          items: {type: string, minLength: 1}
        signature:
          type: [string, "null"]
          description: "`standard` follows Standard Webhooks, `github` adds `X-Hub-Signature-256`, and `none` turns signing off."
          enum: [standard, github, none, null]
        format:
          type: [string, "null"]
          description: The format of the request body. It can't be changed to or from `cloud`, `chatwoot` or `s3`.
          enum: [event, hub, chatwoot, s3, null]
        verify_token: {$ref: "#/components/schemas/VerifyToken"}
        secret: {$ref: "#/components/schemas/AppSecret"}
        media: {type: [string, "null"], description: "How events refer to files. `link` is the only option.", enum: [link, null]}
        timeout_seconds: {$ref: "#/components/schemas/WebhookTimeout"}
        max_attempts: {$ref: "#/components/schemas/WebhookMaxAttempts"}
        user_id_in_from: {$ref: "#/components/schemas/UserIDInFrom"}
        chatwoot: {$ref: "#/components/schemas/ChatwootSettings"}
        s3: {$ref: "#/components/schemas/S3Settings"}
        burst: {$ref: "#/components/schemas/WebhookBurst"}
        unless_bot_paused: {type: [boolean, "null"], description: Whether to skip what people write in chats where the bot is paused.}
        groups: {$ref: "#/components/schemas/WebhookGroups"}
        history:
          type: [boolean, "null"]
          description: >-
            `false` skips imported messages. `true` delivers all, and needs the format `event` or `s3` without `burst`. The default, `null`,
            skips those of a full import.
        enabled: {type: [boolean, "null"]}
        paused: {type: [boolean, "null"]}
    UserIDInFrom:
      type: [boolean, "null"]
      description: >-
        For the `cloud` format only: whether to put the `user_id` in `from`, `wa_id` and `recipient_id` when the phone number is hidden.
    VerifyToken:
      type: [string, "null"]
      description: >-
        For the `cloud` format only. Before the webhook is saved, the endpoint receives a `GET` with this token, and must echo
        `hub.challenge` within 10 seconds.
      maxLength: 1024
    VoteRequest:
      type: object
      additionalProperties: false
      required: [chat, options]
      properties:
        chat: {$ref: "#/components/schemas/Recipient"}
        options:
          type: array
          description: The chosen options, exactly as the poll names them. An empty list withdraws the vote.
          maxItems: 100
          uniqueItems: true
          items: {type: string, minLength: 1}
        sender:
          description: "The poll's sender, in case two messages have the same ID."
          anyOf: [{$ref: "#/components/schemas/PersonAddress"}, {type: "null"}]
    Webhook:
      type: object
      required: [id, cliente_id, url, events, headers, metadata, ignore, signature, format, media, timeout_seconds, enabled, paused, reason,
        created_at, failing_since, last_answer, waiting, dead]
      properties:
        warning: {type: string, description: "A probable mistake in the request that has created or changed the webhook."}
        id: {type: string}
        cliente_id: {type: [integer, "null"], description: "The account's ID, or `null` if the webhook covers all accounts."}
        url: {type: string, description: "The endpoint. It is empty if the webhook's stored settings are damaged; see `reason`."}
        events: {type: array, items: {type: string}}
        headers: {type: object, additionalProperties: {type: string}}
        metadata: {type: object, additionalProperties: {type: string}}
        ignore: {type: array, description: "Chats to skip, by number, JID or suffix. `@g.us` skips all groups.", items: {type: string}}
        signature:
          type: string
          description: "`standard` follows Standard Webhooks, `github` adds `X-Hub-Signature-256`, and `none` turns signing off."
          enum: [standard, github, none]
        format:
          type: string
          description: "The request format: `event` (the default), `cloud` (Meta's Cloud API), `chatwoot`, `s3`, or the legacy `hub`."
          enum: [event, hub, cloud, chatwoot, s3]
        media: {type: string, description: "How events refer to files. `link` is the only option.", enum: [link]}
        timeout_seconds: {$ref: "#/components/schemas/WebhookTimeout"}
        max_attempts: {$ref: "#/components/schemas/WebhookMaxAttempts"}
        user_id_in_from: {$ref: "#/components/schemas/UserIDInFrom"}
        chatwoot: {$ref: "#/components/schemas/ChatwootInbox"}
        s3: {$ref: "#/components/schemas/S3Access"}
        burst: {$ref: "#/components/schemas/WebhookBurst"}
        unless_bot_paused: {type: [boolean, "null"], description: Whether to skip what people write in chats where the bot is paused.}
        groups: {$ref: "#/components/schemas/WebhookGroups"}
        history:
          type: [boolean, "null"]
          description: >-
            `false` skips imported messages. `true` delivers all, and needs the format `event` or `s3` without `burst`. The default, `null`,
            skips those of a full import.
        enabled: {type: boolean}
        paused: {type: boolean}
        reason: {type: [string, "null"], description: "Why the webhook was disabled automatically, or why a Chatwoot bridge can't send."}
        created_at: {type: string, format: date-time}
        failing_since:
          description: When the endpoint started failing. `null` while it is healthy.
          oneOf: [{type: string, format: date-time}, {type: "null"}]
        last_answer: {type: [string, "null"], description: "The latest delivery error. `null` while the endpoint is healthy."}
        suspended: {type: boolean, description: "`true` while events are queued because the account is suspended. Otherwise absent."}
        waiting: {type: integer, description: "The number of queued events. Above 10,000, it is an estimate."}
        dead: {type: integer, description: "The number of dead letters, capped at 10,000."}
        retrying: {type: integer, description: "The number of events that have failed more than once and are retried, capped at 10,000."}
        expired: {type: integer, description: "How many undelivered events were deleted, by the retention or with their account."}
        last_expired_at: {type: string, format: date-time, description: When an event last expired. Absent if none has.}
        last_failure: {$ref: "#/components/schemas/WebhookFailure"}
        held_clientes:
          type: array
          description: The accounts whose events are queued because they got a 410. Absent if there are none.
          items: {type: integer, format: int64}
        secret: {type: string, description: The signing secret. It is returned only when it is created or rotated.}
        former_secret_ends: {type: string, format: date-time, description: When the previous secret stops being used after a rotation.}
    WebhookHeadersInput:
      type: object
      description: Extra headers to send with each request.
      maxProperties: 50
      propertyNames: {pattern: "^[!#$%&'*+.^_`|~0-9A-Za-z-]+$"}
      additionalProperties: {type: [string, "null"], maxLength: 1024, pattern: "^[^\\x00-\\x08\\x0a-\\x1f\\x7f]*$"}
    WebhookList:
      type: object
      required: [webhooks, next_cursor]
      properties:
        webhooks: {type: array, items: {$ref: "#/components/schemas/Webhook"}}
        next_cursor: {type: [string, "null"], description: "The `cursor` for the next page, or `null` on the last page."}
    WebhookMaxAttempts:
      type: [integer, "null"]
      description: The maximum number of attempts per event. Connection failures and 503 responses don't count. `0` uses the default of 15.
      minimum: 0
      maximum: 100
    WebhookMetadataInput:
      type: object
      description: Strings to copy into each event, such as your tenant's ID.
      maxProperties: 50
      propertyNames: {maxLength: 256}
      additionalProperties: {type: [string, "null"], maxLength: 1024}
    WebhookTestResult:
      type: object
      required: [ok, status, message, duration_ms]
      properties:
        ok: {type: boolean, description: Whether the endpoint responded with a 2xx status.}
        status: {type: [integer, "null"], description: "The endpoint's HTTP status, or `null` if it didn't respond."}
        message: {type: [string, "null"], description: Why the delivery failed.}
        duration_ms: {type: integer}
        node: {type: string, description: The node that made the request. A node without `--etcd` omits it.}
        response: {type: string, description: "Up to 256 bytes of the endpoint's error response, as one line of plain text."}
        response_hidden: {type: boolean, description: "Replaces `response` if the address was private and the key lacks `operator`."}
    WebhookAttempt:
      type: object
      description: One request to a webhook's endpoint.
      required: [event, event_id, sequences, try, at, ok, status, message, duration_ms, retrying, next_try_at]
      properties:
        event: {type: string, description: The event's type.}
        event_id: {type: string, description: "The event's ID, as in the header `webhook-id`."}
        sequences: {type: array, description: "The event's `sequence`. A burst has several, and a live event none.", items: {type: integer}}
        try: {type: integer, description: 1 for the event's first request.}
        at: {type: string, format: date-time, description: When the request was made.}
        ok: {type: boolean, description: Whether the endpoint accepted the event.}
        status: {type: [integer, "null"], description: "The endpoint's HTTP status, or `null` if it didn't respond."}
        message: {type: [string, "null"], description: Why the request failed.}
        duration_ms: {type: integer, description: How long the request took. 0 if that is no longer known.}
        response: {type: string, description: "Up to 256 bytes of the endpoint's error response, as one line of plain text."}
        response_hidden: {type: boolean, description: "Replaces `response` if the address was private and the key lacks `operator`."}
        retrying: {type: boolean, description: Whether this is the last attempt so far of an event that will be sent again.}
        next_try_at: {type: [string, "null"], format: date-time, description: "When the event is sent again, if that is known."}
    WebhookAttemptList:
      type: object
      required: [attempts]
      properties:
        attempts: {type: array, items: {$ref: "#/components/schemas/WebhookAttempt"}}
        payloads:
          type: array
          description: With `event_id`, the event's payload, or that of each message of a burst. Events that aren't stored are left out.
          items: {type: object, additionalProperties: true}
    WebhookFailure:
      type: object
      description: The latest failure among the events in `retrying` and `dead`. Absent if there are none.
      required: [cliente_id, event, reason]
      properties:
        cliente_id: {$ref: "#/components/schemas/AccountID", description: The event's account.}
        event: {type: string, description: The event's type.}
        reason: {type: string, description: Why the delivery failed.}
    WebhookTimeout:
      type: [integer, "null"]
      description: How long to wait for a response, in seconds. `0` uses the node's `--webhook-timeout`, which defaults to 15 seconds.
      minimum: 0
      maximum: 60
    WebhookURL:
      type: string
      description: An HTTP or HTTPS URL. It must have a public address, unless the nodes allow private ones.
      pattern: "^https?://([^\\s/?#]+@)?([^\\s/?#@:\\[\\]]+|\\[[0-9A-Fa-f:.]+\\])(:(6553[0-5]|655[0-2][0-9]|65[0-4][0-9]{2}|6[0-4][0-9]{3}|[1-5][0-9]{4}|[1-9][0-9]{0,3}))?([/?#].*)?$"
    Event:
      description: >-
        An event, as a webhook or a stream delivers it. Check `event` to find the type of `payload`. Later releases add event names and
        fields, so ignore those that you don't know.
      oneOf:
        # generated: event union
        - {$ref: "#/components/schemas/IncomingMessageEvent"}
        - {$ref: "#/components/schemas/MessageSentEvent"}
        - {$ref: "#/components/schemas/MessageAckEvent"}
        - {$ref: "#/components/schemas/MessageReactionEvent"}
        - {$ref: "#/components/schemas/MessageEditedEvent"}
        - {$ref: "#/components/schemas/MessageRevokedEvent"}
        - {$ref: "#/components/schemas/MessagePinnedEvent"}
        - {$ref: "#/components/schemas/MessageUndecryptableEvent"}
        - {$ref: "#/components/schemas/PollVoteEvent"}
        - {$ref: "#/components/schemas/OutboxFailedEvent"}
        - {$ref: "#/components/schemas/OutboxDelayedEvent"}
        - {$ref: "#/components/schemas/OutboxCanceledEvent"}
        - {$ref: "#/components/schemas/ContactOptedOutEvent"}
        - {$ref: "#/components/schemas/ContactOptedInEvent"}
        - {$ref: "#/components/schemas/SessionStatusEvent"}
        - {$ref: "#/components/schemas/SessionQrEvent"}
        - {$ref: "#/components/schemas/SessionPasskeyEvent"}
        - {$ref: "#/components/schemas/SessionRestrictionEvent"}
        - {$ref: "#/components/schemas/SessionPhoneEvent"}
        - {$ref: "#/components/schemas/SessionHistoryEvent"}
        - {$ref: "#/components/schemas/ProfileUpdateEvent"}
        - {$ref: "#/components/schemas/GroupJoinedEvent"}
        - {$ref: "#/components/schemas/GroupLeftEvent"}
        - {$ref: "#/components/schemas/GroupParticipantsEvent"}
        - {$ref: "#/components/schemas/GroupUpdateEvent"}
        - {$ref: "#/components/schemas/GroupJoinRequestEvent"}
        - {$ref: "#/components/schemas/CallReceivedEvent"}
        - {$ref: "#/components/schemas/CallEndedEvent"}
        - {$ref: "#/components/schemas/ChatNeedsPersonEvent"}
        - {$ref: "#/components/schemas/ChatUpdateEvent"}
        - {$ref: "#/components/schemas/ChatClearedEvent"}
        - {$ref: "#/components/schemas/ChatDeletedEvent"}
        - {$ref: "#/components/schemas/MessageStarredEvent"}
        - {$ref: "#/components/schemas/LabelUpdateEvent"}
        - {$ref: "#/components/schemas/ChatLabelEvent"}
        - {$ref: "#/components/schemas/ContactUpdateEvent"}
        - {$ref: "#/components/schemas/ChatHistoryEvent"}
        - {$ref: "#/components/schemas/ChannelMessageEvent"}
        - {$ref: "#/components/schemas/StoryViewedEvent"}
        - {$ref: "#/components/schemas/ChatPresenceEvent"}
        - {$ref: "#/components/schemas/MessageBurstEvent"}
        - {$ref: "#/components/schemas/WebhookTestEvent"}
        # end: event union
        - {$ref: "#/components/schemas/UnknownEvent"}
      discriminator:
        propertyName: event
        mapping:
          # generated: event mapping
          message: "#/components/schemas/IncomingMessageEvent"
          message.sent: "#/components/schemas/MessageSentEvent"
          message.ack: "#/components/schemas/MessageAckEvent"
          message.reaction: "#/components/schemas/MessageReactionEvent"
          message.edited: "#/components/schemas/MessageEditedEvent"
          message.revoked: "#/components/schemas/MessageRevokedEvent"
          message.pinned: "#/components/schemas/MessagePinnedEvent"
          message.undecryptable: "#/components/schemas/MessageUndecryptableEvent"
          poll.vote: "#/components/schemas/PollVoteEvent"
          outbox.failed: "#/components/schemas/OutboxFailedEvent"
          outbox.delayed: "#/components/schemas/OutboxDelayedEvent"
          outbox.canceled: "#/components/schemas/OutboxCanceledEvent"
          contact.opted_out: "#/components/schemas/ContactOptedOutEvent"
          contact.opted_in: "#/components/schemas/ContactOptedInEvent"
          session.status: "#/components/schemas/SessionStatusEvent"
          session.qr: "#/components/schemas/SessionQrEvent"
          session.passkey: "#/components/schemas/SessionPasskeyEvent"
          session.restriction: "#/components/schemas/SessionRestrictionEvent"
          session.phone: "#/components/schemas/SessionPhoneEvent"
          session.history: "#/components/schemas/SessionHistoryEvent"
          profile.update: "#/components/schemas/ProfileUpdateEvent"
          group.joined: "#/components/schemas/GroupJoinedEvent"
          group.left: "#/components/schemas/GroupLeftEvent"
          group.participants: "#/components/schemas/GroupParticipantsEvent"
          group.update: "#/components/schemas/GroupUpdateEvent"
          group.join_request: "#/components/schemas/GroupJoinRequestEvent"
          call.received: "#/components/schemas/CallReceivedEvent"
          call.ended: "#/components/schemas/CallEndedEvent"
          chat.needs_person: "#/components/schemas/ChatNeedsPersonEvent"
          chat.update: "#/components/schemas/ChatUpdateEvent"
          chat.cleared: "#/components/schemas/ChatClearedEvent"
          chat.deleted: "#/components/schemas/ChatDeletedEvent"
          message.starred: "#/components/schemas/MessageStarredEvent"
          label.update: "#/components/schemas/LabelUpdateEvent"
          chat.label: "#/components/schemas/ChatLabelEvent"
          contact.update: "#/components/schemas/ContactUpdateEvent"
          chat.history: "#/components/schemas/ChatHistoryEvent"
          channel.message: "#/components/schemas/ChannelMessageEvent"
          story.viewed: "#/components/schemas/StoryViewedEvent"
          chat.presence: "#/components/schemas/ChatPresenceEvent"
          message.burst: "#/components/schemas/MessageBurstEvent"
          webhook.test: "#/components/schemas/WebhookTestEvent"
          # end: event mapping
          unknown: "#/components/schemas/UnknownEvent"
    EventFrame:
      description: One frame of `GET /events`. In generated clients that parse only objects, such as Python's, use it to decode an `Event`.
      type: object
      required: [data]
      properties:
        id: {type: string, description: "The position in the stream. Send the last one as `Last-Event-ID` when you reconnect."}
        event: {type: string, description: The event's name.}
        data: {$ref: "#/components/schemas/Event", description: The event.}
    EventEnvelope:
      description: The fields that all events share.
      type: object
      required: [id, timestamp, cliente_id, sequence, node, epoch, metadata]
      properties:
        id: {type: string, description: The event's unique ID. Use it to drop duplicates.}
        timestamp: {type: string, format: date-time, description: "When the event happened. For a message, this is when it was sent."}
        cliente_id: {type: integer, format: int64, description: The account's ID.}
        sequence:
          type: [integer, "null"]
          description: The event's position among the account's events. It increases, with gaps. `null` for an event that isn't stored.
        node: {type: string, description: The node that recorded the event.}
        epoch: {type: string, description: The ownership period in which the event was recorded. Treat it as opaque.}
        metadata: {$ref: "#/components/schemas/EventMetadata", description: "The webhook's `metadata`. Empty in a stream."}
        type: {type: string, description: "Webhooks only: a copy of `event`, for Standard Webhooks tools."}
        data:
          $ref: "#/components/schemas/EventData"
          description: "Webhooks only: a copy of `payload` without strings and arrays over 16 KiB. Prefer `payload`."
    EventMetadata: {description: "The strings that you set as a webhook's `metadata`.", type: object, additionalProperties: {type: string}}
    EventData: {description: A payload of any event., type: object, additionalProperties: true}
    IncomingMessageEvent:
      description: >-
        Someone sent a message to the account or to one of its groups. To reply, pass `chat` as `to` in `POST /send`. Status updates and
        channel posts don't produce this event.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message}
            payload: {$ref: "#/components/schemas/IncomingMessagePayload"}
      examples:
        - id: "evt_01mas2qe2zm2st1511qqrsj7ze"
          event: "message"
          timestamp: "2026-12-26T11:45:39.000Z"
          cliente_id: 51
          sequence: 3
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3AF3D3AFB5CFA1D122CF"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            from_me: false
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana"
            is_group: false
            type: "text"
            text: "Is my order ready?"
            caption: null
            reply_to: null
            mentions: []
            media: null
            timestamp: "2026-12-26T11:45:39.000Z"
            offline: false
    MessageBurstEvent:
      description: >-
        A person has written one or more messages in quick succession. Only a webhook with `burst` receives the event, in place of
        `message`. Its `sequence` is that of the first message.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.burst}
            payload: {$ref: "#/components/schemas/MessageBurstPayload"}
      examples:
        - id: "evt_7hq1s2qe2zm2st1511qqrsj7v4"
          event: "message.burst"
          timestamp: "2026-12-26T11:45:39.000Z"
          cliente_id: 51
          sequence: 3
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana"
            is_group: false
            text: "Is my order ready?"
            display_text: "Is my order ready?"
            messages:
              - id: "3AF3D3AFB5CFA1D122CF"
                chat: "5491100000001@s.whatsapp.net"
                from: "5491100000001@s.whatsapp.net"
                from_me: false
                account_phone: "5491100000051"
                phone: "5491100000001"
                lid: "585720288172606@lid"
                name: "Ana"
                is_group: false
                type: "text"
                text: "Is my order ready?"
                caption: null
                reply_to: null
                mentions: []
                media: null
                timestamp: "2026-12-26T11:45:39.000Z"
                offline: false
                display_text: "Is my order ready?"
    MessageSentEvent:
      description: >-
        The account sent a message, through the API or from its phone. For a request to the API, this event is recorded before WhatsApp
        accepts the message. `message.ack` reports the outcome.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.sent}
            payload: {$ref: "#/components/schemas/MessageSentPayload"}
      examples:
        - id: "evt_01mas2qeancp9ms8daw3sdzhtv"
          event: "message.sent"
          timestamp: "2026-12-26T11:45:39.669Z"
          cliente_id: 51
          sequence: 4
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3EB04057E348A45B65FE3B"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000051@s.whatsapp.net"
            from_me: true
            source: "api"
            origin: "api"
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: null
            is_group: false
            type: "text"
            text: "Yes, you can pick it up today."
            caption: null
            reply_to: null
            mentions: []
            media: null
            timestamp: "2026-12-26T11:45:39.664Z"
            offline: false
            callback_data: "order-4711"
    MessageAckEvent:
      description: >-
        A message that the account sent was accepted, delivered, read, played or rejected. Receipts are merged: a message gets an event only
        when it reaches a higher level, so levels can be skipped, and a group message gets one event per level, not one per member. Receipts
        that arrive just before a node crashes can be lost.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.ack}
            payload: {$ref: "#/components/schemas/MessageAckPayload"}
      examples:
        - id: "evt_01mas2qf4749qsdjd8djj47cmf"
          event: "message.ack"
          timestamp: "2026-12-26T11:45:40.000Z"
          cliente_id: 51
          sequence: 6
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3EB04057E348A45B65FE3B"
            chat: "5491100000001@s.whatsapp.net"
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            is_group: false
            ack: 3
            ack_name: "READ"
            by: "5491100000001@s.whatsapp.net"
            timestamp: "2026-12-26T11:45:40.000Z"
            callback_data: "order-4711"
    MessageReactionEvent:
      description: A reaction was added, changed or removed. `id` identifies the reaction itself, and `refers_to.id` the message.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.reaction}
            payload: {$ref: "#/components/schemas/MessageReactionPayload"}
      examples:
        - id: "evt_01mas2qfapj6b0vrjpxcz2jfra"
          event: "message.reaction"
          timestamp: "2026-12-26T11:45:40.000Z"
          cliente_id: 51
          sequence: 7
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3A4375290C735A224B8F"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            from_me: false
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana"
            is_group: false
            text: null
            caption: null
            reply_to: null
            mentions: []
            media: null
            refers_to: {"id": "3EB04057E348A45B65FE3B", "sender": "5491100000051@s.whatsapp.net", "text": null}
            emoji: "👍"
            timestamp: "2026-12-26T11:45:40.000Z"
            offline: false
    MessageEditedEvent:
      description: >-
        A message was edited. The payload has the new content, and `refers_to.id` identifies the original. Like a phone, the node ignores an
        edit if its stored events show that someone else wrote the message.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.edited}
            payload: {$ref: "#/components/schemas/MessageEditedPayload"}
      examples:
        - id: "evt_01mas2qfk23ep6fwkcwyaxdwjt"
          event: "message.edited"
          timestamp: "2026-12-26T11:45:40.000Z"
          cliente_id: 51
          sequence: 8
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3ABDB20326B7C08B0C91"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            from_me: false
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana"
            is_group: false
            type: "text"
            text: "Is order 4711 ready?"
            caption: null
            reply_to: null
            mentions: []
            media: null
            refers_to: {"id": "3AF3D3AFB5CFA1D122CF", "sender": "5491100000001@s.whatsapp.net", "text": null}
            timestamp: "2026-12-26T11:45:40.000Z"
            offline: false
    MessageRevokedEvent:
      description: >-
        A message was deleted for everyone. The node ignores a deletion if its stored events show that someone else wrote the message,
        unless a group admin deleted it.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.revoked}
            payload: {$ref: "#/components/schemas/MessageRevokedPayload"}
      examples:
        - id: "evt_01mas2qftnhk1w6n1rvk70556z"
          event: "message.revoked"
          timestamp: "2026-12-26T11:45:41.000Z"
          cliente_id: 51
          sequence: 9
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3A6CF8D183B0A536CB0A"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            from_me: false
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana"
            is_group: false
            text: null
            caption: null
            reply_to: null
            mentions: []
            media: null
            refers_to: {"id": "3AF3D3AFB5CFA1D122CF", "sender": "5491100000001@s.whatsapp.net", "text": null}
            timestamp: "2026-12-26T11:45:41.000Z"
            offline: false
    MessagePinnedEvent:
      description: A message was pinned or unpinned for everyone in its chat. No event is sent when a pin expires.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.pinned}
            payload: {$ref: "#/components/schemas/MessagePinnedPayload"}
      examples:
        - id: "evt_01mas2qfv3c8e5t0j7xq41bd9m"
          event: "message.pinned"
          timestamp: "2026-12-26T11:45:41.000Z"
          cliente_id: 51
          sequence: 9
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3A91B5E07C24D8F6A13E"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            from_me: false
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana"
            is_group: false
            text: null
            caption: null
            reply_to: null
            mentions: []
            media: null
            refers_to: {"id": "3AF3D3AFB5CFA1D122CF", "sender": "5491100000001@s.whatsapp.net", "text": null}
            pinned: true
            seconds: 604800
            timestamp: "2026-12-26T11:45:41.000Z"
            offline: false
    MessageUndecryptableEvent:
      description: >-
        A message arrived that can't be decrypted. The node asks the sender and the account's phone for a copy. If one arrives, a `message`
        event with the same `id` follows. `POST /messages/{id}/recover` asks the phone again.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.undecryptable}
            payload: {$ref: "#/components/schemas/MessageUndecryptablePayload"}
      examples:
        - id: "evt_01mas2qhanv53nzs19rh7kxtj6"
          event: "message.undecryptable"
          timestamp: "2026-12-26T11:45:42.000Z"
          cliente_id: 51
          sequence: 14
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3A5C1F0E7B92D4468A13"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            from_me: false
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana"
            is_group: false
            text: null
            caption: null
            reply_to: null
            mentions: []
            media: null
            reason: "it cannot be decrypted"
            timestamp: "2026-12-26T11:45:42.000Z"
            offline: false
    PollVoteEvent:
      description: Someone voted in a poll, or changed or withdrew a vote. Each event has that person's complete current selection.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: poll.vote}
            payload: {$ref: "#/components/schemas/PollVotePayload"}
      examples:
        - id: "evt_01mas2qh2pra72tyzdy8phbkws"
          event: "poll.vote"
          timestamp: "2026-12-26T11:45:42.000Z"
          cliente_id: 51
          sequence: 13
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3A48E4BDC48546B8DFCF"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            from_me: false
            account_phone: "5491100000051"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana"
            is_group: false
            text: null
            caption: null
            reply_to: null
            mentions: []
            media: null
            refers_to: {"id": "3EB069960E339113918C40", "sender": "5491100000051@s.whatsapp.net", "text": null}
            votes: ["e9376a281aac57bb78e2c769584e5eda9bb93699d299c3a42adc46b7b8e1ccd6"]
            options: ["Morning"]
            timestamp: "2026-12-26T11:45:42.000Z"
            offline: false
    SessionStatusEvent:
      description: >-
        The account's state changed. A disconnection is reported only after 10 seconds, so a quick reconnection or failover produces no
        event. If all nodes were shut down, `RECONNECTING` comes together with the `READY` that ends the outage. The start of an outage
        isn't known if the account's node was killed, so it counts from when another node takes over.

        An unlinked account whose QR code expires returns to `DISCONNECTED_LOGOUT` without an event, so that each unlink is reported once.
        A deleted account's last status is `DISCONNECTED_LOGOUT`, with the reason `ACCOUNT_DELETED`.

        If some messages from while the account was unlinked weren't recovered, `READY` is repeated with `last_gap`.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: session.status}
            payload: {$ref: "#/components/schemas/SessionStatusPayload"}
      examples:
        - id: "evt_01mas2qcv39wp09rc80hkv7ped"
          event: "session.status"
          timestamp: "2026-12-26T11:45:38.147Z"
          cliente_id: 51
          sequence: 2
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload: {"state": "READY", "previous": "QR_REQUIRED", "reason": null, "message": null}
    SessionQrEvent:
      description: A new QR code is ready to be scanned. Each code replaces the previous one.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: session.qr}
            payload: {$ref: "#/components/schemas/SessionQrPayload"}
      examples:
        - id: "evt_01mas2qc70ra392awc4dhfwmbd"
          event: "session.qr"
          timestamp: "2026-12-26T11:45:37.504Z"
          cliente_id: 51
          sequence: null
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            qr: "https://wa.me/settings/linked_devices#2@zhecY7WEn39h4906/nvd+PgXNKNtpZV3ClNg1iIDD7vrTG9qQy0Fl1rbqTtz4NF6,zsmCl1NvN4GPTw/BWxW2umuJFTSOD26aMZy7AwmtrXw=,Lx5v4AS+cNjIm6rlFzdPt0ve9cXGA7axWT7a/O2RGls=,5xT4nLNTrcPTx6XmBtpiiaKWDm+bp4L+NyHKAPnR7VU=,9"
            expires_at: "2026-12-26T11:46:37.503Z"
    SessionPasskeyEvent:
      description: Linking requires a step with the passkey of the phone's owner.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: session.passkey}
            payload: {$ref: "#/components/schemas/SessionPasskeyPayload"}
      examples:
        - id: "evt_01mas2qqby3cge59hvcdnt65hr"
          event: "session.passkey"
          timestamp: "2026-12-26T11:45:48.926Z"
          cliente_id: 52
          sequence: null
          node: "node1"
          epoch: "1.19"
          metadata: {}
          payload:
            stage: "challenge"
            request:
              challenge: "usfftV1h5QK8MA7hy_UiuKxxMIupaLaQUSWxAlsk7yk"
              timeout: 300000
              rpId: "web.whatsapp.com"
              allowCredentials: []
              userVerification: "required"
              extensions: {}
            code: null
    SessionPhoneEvent:
      description: >-
        The account's phone has been silent for 10 days, or is back after such a warning. WhatsApp unlinks the account once the phone has
        been offline for 14 days.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: session.phone}
            payload: {$ref: "#/components/schemas/SessionPhonePayload"}
      examples:
        - id: "evt_01mas2qs9japq886a4gw2djdrg"
          event: "session.phone"
          timestamp: "2026-12-26T11:45:50.898Z"
          cliente_id: 51
          sequence: 26
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            offline: true
            phone_seen_at: "2026-12-16T11:02:13.000Z"
    SessionRestrictionEvent:
      description: >-
        WhatsApp banned or locked the account, or a limit on new chats began or ended. The end of a ban or lock shows only as a
        `session.status` event.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: session.restriction}
            payload: {$ref: "#/components/schemas/SessionRestrictionPayload"}
      examples:
        - id: "evt_01mas2qs9japq886a4gw2djdrf"
          event: "session.restriction"
          timestamp: "2026-12-26T11:45:50.898Z"
          cliente_id: 51
          sequence: 25
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            kind: "banned"
            active: true
            code: 402
            reason: "402: WhatsApp has temporarily banned this account"
            until: null
    SessionHistoryEvent:
      description: The import of the phone's full history began, stored a chunk or ended. It occurs only if the setting `history` is `full`.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: session.history}
            payload: {$ref: "#/components/schemas/SessionHistoryPayload"}
      examples:
        - id: "evt_01mas2qs9japq886a4gw2djdrg"
          event: "session.history"
          timestamp: "2026-12-26T11:45:50.898Z"
          cliente_id: 51
          sequence: 5008
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            state: "importing"
            imported: 5000
            skipped: 0
            updated_at: "2026-12-26T11:45:50.897Z"
    GroupJoinedEvent:
      description: The account created a group, joined one or was added to one.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: group.joined}
            payload: {$ref: "#/components/schemas/GroupJoinedPayload"}
      examples:
        - id: "evt_01mas2qk1p07f05fyja9v4q5sk"
          event: "group.joined"
          timestamp: "2026-12-26T11:45:44.000Z"
          cliente_id: 51
          sequence: 17
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "120363000000000007@g.us"
            by: {"phone": "5491100000001", "lid": "585720288172606@lid"}
            timestamp: "2026-12-26T11:45:44.000Z"
            reason: "new"
            subject: "Book club"
            description: null
            owner: {"phone": "5491100000001", "lid": "585720288172606@lid"}
            announce: false
            locked: false
            participants:
              - {"phone": "5491100000001", "lid": "585720288172606@lid", "role": "superadmin"}
              - {"phone": "5491100000051", "lid": "328013404697567@lid", "role": "member"}
    GroupLeftEvent:
      description: The account left a group or was removed from it, or the group was deleted.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: group.left}
            payload: {$ref: "#/components/schemas/GroupLeftPayload"}
      examples:
        - id: "evt_01mas2qmsypetw9fxg51fkfehw"
          event: "group.left"
          timestamp: "2026-12-26T11:45:46.000Z"
          cliente_id: 51
          sequence: 24
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "120363000000000007@g.us"
            by: {"phone": "5491100000001", "lid": "585720288172606@lid"}
            timestamp: "2026-12-26T11:45:46.000Z"
            reason: "removed"
    GroupParticipantsEvent:
      description: Members of a group were added, removed, promoted or demoted.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: group.participants}
            payload: {$ref: "#/components/schemas/GroupParticipantsPayload"}
      examples:
        - id: "evt_01mas2qkj944576n2kw7mffaj0"
          event: "group.participants"
          timestamp: "2026-12-26T11:45:45.000Z"
          cliente_id: 51
          sequence: 19
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "120363000000000007@g.us"
            by: {"phone": "5491100000001", "lid": "585720288172606@lid"}
            timestamp: "2026-12-26T11:45:45.000Z"
            action: "add"
            participants: [{"phone": "5491100000002", "lid": "584620776544395@lid"}]
    ProfileUpdateEvent:
      description: The account's own name, picture or privacy settings changed, on the phone or through the API.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: profile.update}
            payload: {$ref: "#/components/schemas/ProfileUpdatePayload"}
      examples:
        - id: "evt_01mavr4t6b9xk2c7h3nq5w8ydz"
          event: "profile.update"
          timestamp: "2026-12-27T12:20:31.204Z"
          cliente_id: 51
          sequence: 41
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            changed: "privacy"
            timestamp: "2026-12-27T12:20:31.204Z"
            privacy: {"last_seen": "none"}
    ProfileUpdatePayload:
      description: A change to the account's own profile.
      type: object
      required: [changed, timestamp]
      properties:
        changed:
          type: string
          description: What changed. After `picture`, `GET /profile` shows whether the picture was replaced or removed.
          enum: [name, picture, privacy]
        timestamp: {type: string, format: date-time, description: "When the name was changed, or when the node learned of another change."}
        name: {type: string, description: The new name.}
        privacy:
          type: object
          description: The settings that changed, with the names and values of `GET /profile/privacy`.
          additionalProperties: {type: string}
    GroupUpdateEvent:
      description: A group's subject, description, settings or community changed. Only the fields that changed are present.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: group.update}
            payload: {$ref: "#/components/schemas/GroupUpdatePayload"}
      examples:
        - id: "evt_01mas2qk9pfppdht8f8te3230q"
          event: "group.update"
          timestamp: "2026-12-26T11:45:44.000Z"
          cliente_id: 51
          sequence: 18
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "120363000000000007@g.us"
            by: {"phone": "5491100000001", "lid": "585720288172606@lid"}
            timestamp: "2026-12-26T11:45:44.000Z"
            subject: "Sunday book club"
    GroupJoinRequestEvent:
      description: Someone asked to join a group that requires approval, or a request was withdrawn or rejected.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: group.join_request}
            payload: {$ref: "#/components/schemas/GroupJoinRequestPayload"}
      examples:
        - id: "evt_01mas2qmhxssbvh2fdxab29z86"
          event: "group.join_request"
          timestamp: "2026-12-26T11:45:46.000Z"
          cliente_id: 51
          sequence: 22
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "120363000000000007@g.us"
            by: {"phone": "5491100000002", "lid": "584620776544395@lid"}
            timestamp: "2026-12-26T11:45:46.000Z"
            action: "created"
            participants: [{"phone": "5491100000002", "lid": "584620776544395@lid"}]
            method: "invite_link"
    CallReceivedEvent:
      description: Someone is calling the account. You can reject the call with `POST /calls/{id}/reject`, but you can't answer it.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: call.received}
            payload: {$ref: "#/components/schemas/CallReceivedPayload"}
      examples:
        - id: "evt_01mas2qhje0mmvgpncp1pan07t"
          event: "call.received"
          timestamp: "2026-12-26T11:45:42.000Z"
          cliente_id: 51
          sequence: 15
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "00000000000000000000000000000004"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            is_group: false
            phone: "5491100000001"
            lid: "585720288172606@lid"
            video: false
            timestamp: "2026-12-26T11:45:42.000Z"
            offline: false
    CallEndedEvent:
      description: >-
        An incoming call stopped ringing. If the account was offline during the call, this event can arrive without a `call.received`.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: call.ended}
            payload: {$ref: "#/components/schemas/CallEndedPayload"}
      examples:
        - id: "evt_01mas2qjsr336q50hj4e59t6dp"
          event: "call.ended"
          timestamp: "2026-12-26T11:45:44.000Z"
          cliente_id: 51
          sequence: 16
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "00000000000000000000000000000004"
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            is_group: false
            phone: "5491100000001"
            lid: "585720288172606@lid"
            video: false
            timestamp: "2026-12-26T11:45:44.000Z"
            missed: true
            reason: "missed"
    ChannelMessageEvent:
      description: >-
        A post was published or edited in a channel that the account follows or runs. The event isn't stored or retried. Fetch missed posts
        with `GET /channels/{id}/messages`.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: channel.message}
            payload: {$ref: "#/components/schemas/ChannelMessagePayload"}
      examples:
        - id: "evt_01mas2qnhrvm5we7r2qg807vc0"
          event: "channel.message"
          timestamp: "2026-12-27T20:40:13.064Z"
          cliente_id: 51
          sequence: null
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3EB0C4D1E2F3A4B5C6D7E8"
            server_id: 100
            chat: "120363100000000007@newsletter"
            type: "text"
            text: "Fresh bread at 8."
            caption: null
            reply_to: null
            mentions: []
            media: null
            file_url: null
            timestamp: "2026-12-27T20:40:13.000Z"
            edited: false
            offline: false
    ChatPresenceEvent:
      description: >-
        Someone started or stopped typing or recording, or went online or offline. WhatsApp sends these only while the account is online
        (`POST /presence`). For `online` and `offline`, also subscribe with `PUT /chats/{chat}/presence`.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: chat.presence}
            payload: {$ref: "#/components/schemas/ChatPresencePayload"}
      examples:
        - id: "evt_01mas2qnhrvm5we7r2qg807vbx"
          event: "chat.presence"
          timestamp: "2026-12-26T11:45:47.064Z"
          cliente_id: 51
          sequence: null
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "5491100000001@s.whatsapp.net"
            from: "5491100000001@s.whatsapp.net"
            is_group: false
            phone: "5491100000001"
            lid: "585720288172606@lid"
            state: "typing"
            last_seen: null
    OutboxFailedEvent:
      description: >-
        An outbox item failed or expired, and won't be tried again.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: outbox.failed}
            payload: {$ref: "#/components/schemas/OutboxFailedPayload"}
      examples:
        - id: "evt_01mavp3k7d2xq9w4h6tz8c5bne"
          event: "outbox.failed"
          timestamp: "2026-12-27T12:00:00.412Z"
          cliente_id: 51
          sequence: 31
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "out_51_65ae1f0c3b2d4"
            state: "failed"
            to: "5491199999999"
            chat: "5491199999999@s.whatsapp.net"
            tag: "reminders-12-27"
            send_at: "2026-12-27T12:00:00.000Z"
            expires_at: "2026-12-28T12:00:00.000Z"
            message_id: null
            error: {code: "NOT_ON_WHATSAPP", message: "This number is not on WhatsApp; check its country code and area code"}
    OutboxDelayedEvent:
      description: >-
        An untagged, unscheduled item with `by_person`, or one from Chatwoot, has waited for a minute. Its `waiting_for` says why.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: outbox.delayed}
            payload: {$ref: "#/components/schemas/OutboxNoticePayload"}
      examples:
        - id: "evt_01mavp3k7d2xq9w4h6tz8c5bnf"
          event: "outbox.delayed"
          timestamp: "2026-12-27T12:01:00.412Z"
          cliente_id: 51
          sequence: 32
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload: {id: "out_51_65ae1f0c3b2d4", to: "5491100000001", chat: "5491100000001@s.whatsapp.net"}
    OutboxCanceledEvent:
      description: >-
        An untagged, unscheduled item with `by_person`, or one from Chatwoot, was canceled.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: outbox.canceled}
            payload: {$ref: "#/components/schemas/OutboxNoticePayload"}
      examples:
        - id: "evt_01mavp3k7d2xq9w4h6tz8c5bnf"
          event: "outbox.canceled"
          timestamp: "2026-12-27T12:01:00.412Z"
          cliente_id: 51
          sequence: 32
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload: {id: "out_51_65ae1f0c3b2d4", to: "5491100000001", chat: "5491100000001@s.whatsapp.net"}
    ChatHistoryEvent:
      description: >-
        The phone answered `POST /chats/{chat}/history`. The events of its messages come before this one.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: chat.history}
            payload: {$ref: "#/components/schemas/ChatHistoryPayload"}
      examples:
        - id: "evt_01mavr4d7k2p9x5c3n8w6f0hqe"
          event: "chat.history"
          timestamp: "2026-12-27T12:20:41.512Z"
          cliente_id: 51
          sequence: 88
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3EB07C41D9A2E65B08F3C7"
            chat: "5491100000001@s.whatsapp.net"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            count: 50
            more: true
    ContactOptedOutEvent:
      description: >-
        A person was added to the opt-out list, because they sent one of the `opt_out_keywords` or you called `PUT /opt-outs/{number}`.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: contact.opted_out}
            payload: {$ref: "#/components/schemas/OptOutPayload"}
      examples:
        - id: "evt_01mavp9r2f6ks3y7d0mj4g8xqa"
          event: "contact.opted_out"
          timestamp: "2026-12-27T12:03:10.086Z"
          cliente_id: 51
          sequence: 34
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            phone: "5491100000002"
            lid: "584620776544395@lid"
            source: "keyword"
            keyword: "Stop!"
    ContactOptedInEvent:
      description: >-
        A person was removed from the opt-out list, because they sent one of the `opt_in_keywords` or you called
        `DELETE /opt-outs/{number}`.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: contact.opted_in}
            payload: {$ref: "#/components/schemas/OptOutPayload"}
      examples:
        - id: "evt_01mavq1c8h5nw2e9r7vb3k6tzd"
          event: "contact.opted_in"
          timestamp: "2026-12-27T12:16:02.731Z"
          cliente_id: 51
          sequence: 37
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            phone: "5491100000002"
            lid: "584620776544395@lid"
            source: "api"
            keyword: null
    ChatNeedsPersonEvent:
      description: >-
        A bot called for a person, or exceeded `bot_turns_per_hour`. The chat has no further such event until a person has written in it or
        handed it back. Subscribe to this event by name.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: chat.needs_person}
            payload: {$ref: "#/components/schemas/ChatNeedsPersonPayload"}
      examples:
        - id: "evt_01mavq2c8h5tw7n3e9rk6b1zfd"
          event: "chat.needs_person"
          timestamp: "2026-12-27T12:16:42.310Z"
          cliente_id: 51
          sequence: 36
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "5491100000002@s.whatsapp.net"
            phone: "5491100000002"
            lid: "584620776544395@lid"
            reason: "requested"
    ChatUpdateEvent:
      description: >-
        A chat's settings were changed, on the phone or through the API. Each event has one of the four settings, and may repeat the value
        that the chat already had.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: chat.update}
            payload: {$ref: "#/components/schemas/ChatUpdatePayload"}
      examples:
        - id: "evt_01mavq2d7k3pw5e8r2vc6m9tza"
          event: "chat.update"
          timestamp: "2026-12-27T12:20:14.208Z"
          cliente_id: 51
          sequence: 40
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "5491100000001@s.whatsapp.net"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            archived: true
    ChatClearedEvent:
      description: >-
        A chat's messages were deleted on the account's phone and linked devices. The stored messages and their events remain.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: chat.cleared}
            payload: {$ref: "#/components/schemas/ChatClearedPayload"}
      examples:
        - id: "evt_01mavq3d7k3pw5e8r2vc6m9tzb"
          event: "chat.cleared"
          timestamp: "2026-12-27T12:21:14.208Z"
          cliente_id: 51
          sequence: 41
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "5491100000001@s.whatsapp.net"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            until: "2026-12-27T12:18:40.000Z"
            include_starred: false
    ChatDeletedEvent:
      description: >-
        A chat was deleted on the account's phone and linked devices. The stored messages and their events remain.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: chat.deleted}
            payload: {$ref: "#/components/schemas/ChatDeletedPayload"}
      examples:
        - id: "evt_01mavq4d7k3pw5e8r2vc6m9tzc"
          event: "chat.deleted"
          timestamp: "2026-12-27T12:22:14.208Z"
          cliente_id: 51
          sequence: 42
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "5491100000001@s.whatsapp.net"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            until: "2026-12-27T12:18:40.000Z"
    MessageStarredEvent:
      description: >-
        A message was starred or unstarred, on the phone or through the API.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: message.starred}
            payload: {$ref: "#/components/schemas/MessageStarredPayload"}
      examples:
        - id: "evt_01mavq5d7k3pw5e8r2vc6m9tzd"
          event: "message.starred"
          timestamp: "2026-12-27T12:23:14.208Z"
          cliente_id: 51
          sequence: 43
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "5491100000001@s.whatsapp.net"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            id: "3EB0C4D1E2F3A4B5C6D7E8"
            sender: "5491100000001@s.whatsapp.net"
            starred: true
    LabelUpdateEvent:
      description: >-
        A label was created, changed or deleted, on the phone or through the API. Deleting a label causes no `chat.label` events for its
        chats.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: label.update}
            payload: {$ref: "#/components/schemas/LabelUpdatePayload"}
      examples:
        - id: "evt_01mavq6d7k3pw5e8r2vc6m9tze"
          event: "label.update"
          timestamp: "2026-12-27T12:24:14.208Z"
          cliente_id: 51
          sequence: 44
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "6"
            name: "Paid"
            color: 3
            deleted: false
    ChatLabelEvent:
      description: >-
        A label was attached to a chat or detached from it, on the phone or through the API.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: chat.label}
            payload: {$ref: "#/components/schemas/ChatLabelPayload"}
      examples:
        - id: "evt_01mavq7d7k3pw5e8r2vc6m9tzf"
          event: "chat.label"
          timestamp: "2026-12-27T12:25:14.208Z"
          cliente_id: 51
          sequence: 45
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            chat: "5491100000001@s.whatsapp.net"
            phone: "5491100000001"
            lid: "585720288172606@lid"
            label_id: "6"
            labeled: true
    ContactUpdateEvent:
      description: >-
        A person was saved in the account's address book or renamed there, on the phone or through the API.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: contact.update}
            payload: {$ref: "#/components/schemas/ContactUpdatePayload"}
      examples:
        - id: "evt_01mavq8d7k3pw5e8r2vc6m9tzg"
          event: "contact.update"
          timestamp: "2026-12-27T12:26:14.208Z"
          cliente_id: 51
          sequence: 46
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            phone: "5491100000001"
            lid: "585720288172606@lid"
            name: "Ana Ruiz"
    StoryViewedEvent:
      description: >-
        A recipient viewed a status that was posted with `POST /stories`. People who have turned off read receipts aren't reported, and a
        person may be reported more than once.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: story.viewed}
            payload: {$ref: "#/components/schemas/StoryViewPayload"}
      examples:
        - id: "evt_01mavq3d9k6px4f1s8wc5m7v2e"
          event: "story.viewed"
          timestamp: "2026-12-27T18:04:41.000Z"
          cliente_id: 51
          sequence: 38
          node: "node1"
          epoch: "1.15"
          metadata: {}
          payload:
            id: "3EB05C1F7A92D4E8B6031A"
            phone: "5491100000001"
            lid: "585720288172606@lid"
    WebhookTestEvent:
      description: >-
        You called `POST /webhooks/{id}/test`. Only that webhook receives the event, whatever its `events` are. `node` and `epoch` are
        empty, and `cliente_id` is 0 if the webhook covers all accounts.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event: {type: string, const: webhook.test}
            payload: {$ref: "#/components/schemas/WebhookTestPayload"}
      examples:
        - id: "evt_01MAS2QP267W179H32VSA66J6H"
          event: "webhook.test"
          timestamp: "2026-12-26T11:45:47.590Z"
          cliente_id: 51
          sequence: null
          node: ""
          epoch: ""
          metadata: {}
          payload: {}
    UnknownEvent:
      description: >-
        An event that a later release added. Generated TypeScript types call its name `unknown` so that the other events narrow. At run
        time, `event` has the real name.
      allOf:
        - {$ref: "#/components/schemas/EventEnvelope"}
        - type: object
          required: [event, payload]
          properties:
            event:
              type: string
              not:
                enum:
                  # generated: known events
                  - message
                  - message.sent
                  - message.ack
                  - message.reaction
                  - message.edited
                  - message.revoked
                  - message.pinned
                  - message.undecryptable
                  - poll.vote
                  - outbox.failed
                  - outbox.delayed
                  - outbox.canceled
                  - contact.opted_out
                  - contact.opted_in
                  - session.status
                  - session.qr
                  - session.passkey
                  - session.restriction
                  - session.phone
                  - session.history
                  - profile.update
                  - group.joined
                  - group.left
                  - group.participants
                  - group.update
                  - group.join_request
                  - call.received
                  - call.ended
                  - chat.needs_person
                  - chat.update
                  - chat.cleared
                  - chat.deleted
                  - message.starred
                  - label.update
                  - chat.label
                  - contact.update
                  - chat.history
                  - channel.message
                  - story.viewed
                  - chat.presence
                  - message.burst
                  - webhook.test
                  # end: known events
            payload: {$ref: "#/components/schemas/EventData"}
    MessageHeader:
      description: The fields of every event about a message, except `message.ack`.
      type: object
      required: [id, chat, from, from_me, phone, lid, name, is_group, timestamp, offline]
      properties:
        id: {type: string, description: The message's ID.}
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        from: {type: string, description: The sender's JID.}
        from_me: {type: boolean, description: Whether the account is the sender.}
        account_phone: {type: string, description: "The account's own number, in digits. Events from early releases lack it."}
        phone:
          type: [string, "null"]
          description: The sender's number, or the recipient's if `from_me` is true. `null` if it is hidden, or if the recipient is a group.
        lid: {type: [string, "null"], description: "The same person's LID, or `null` if it is unknown."}
        name: {type: [string, "null"], description: "The sender's profile name, which the sender chooses."}
        is_group: {type: boolean, description: Whether the chat is a group.}
        timestamp: {type: string, format: date-time, description: When the message was sent.}
        offline: {type: boolean, description: Whether the message arrived late because the account was offline.}
        history: {type: boolean, description: "`true` if the message was imported from the phone's chat history, at linking or on request."}
        bot_paused_until: {type: string, format: date-time, description: "The end of the pause, if this arrived while the bot was paused."}
        full_history: {type: boolean, description: "`true` if imported at linking, with `history` at `full` or after events expired."}
        missed: {type: boolean, description: "`true` if it was written while the account was unlinked, and recovered from the phone."}
        history_ack: {type: integer, description: "The `ack` of the account's message when it was imported, if it had been delivered."}
        auto_reply: {type: boolean, description: "`true` if its timing suggests the phone's greeting or away message, not a person."}
        broadcast: {type: boolean, description: "`true` if the phone sent it to a broadcast list. Each recipient's copy has the same `id`."}
        source:
          $ref: "#/components/schemas/MessageSource"
          description: Where the account's own message came from. Reactions, edits, deletions, pins and votes made on the phone can lack it.
        origin:
          $ref: "#/components/schemas/MessageOrigin"
          description: Who sent the account's own message.
        sent_by: {type: string, description: "The name of the API key that sent the message. Keys that are limited to chats don't see it."}
        callback_data: {type: string, description: "The `callback_data` of the request that sent the message."}
        reason: {type: string, description: "Why the content is missing, in words."}
    MessageOrigin:
      description: >-
        Who sent the account's own message: the `phone` or another linked device, a `person` (`by_person`), another caller of the `api`,
        the `outbox`, or the node itself (`automatic`). Absent without `source`, and in events that an older release stored.
      type: string
      enum: [phone, person, api, outbox, automatic]
    MessageSource:
      description: "`api` for a request to this API, and `phone` for the phone or another linked device."
      type: string
      enum: [api, phone]
    MessageContent:
      description: The content of a message.
      type: object
      required: [text, caption, reply_to, mentions, media]
      properties:
        text: {type: [string, "null"], description: "The text. `null` if the message has a file, in which case the text is in `caption`."}
        caption: {type: [string, "null"], description: The text that accompanies a file or a location.}
        reply_to:
          oneOf: [{$ref: "#/components/schemas/QuotedMessage"}, {type: "null"}]
          description: The message that this one replies to.
        mentions:
          type: array
          items: {type: string}
          description: The JIDs of the people mentioned, or `all` for a whole group. The text has `@` followed by the same digits.
        media: {oneOf: [{$ref: "#/components/schemas/MessageMedia"}, {type: "null"}], description: The attached file.}
        location: {$ref: "#/components/schemas/MessageLocation", description: A place on the map.}
        contacts: {type: array, items: {$ref: "#/components/schemas/MessageContact"}, description: Contact cards.}
        poll: {$ref: "#/components/schemas/MessagePoll", description: A poll.}
        choice:
          $ref: "#/components/schemas/SelectedChoice"
          description: The option that the sender tapped, or named in a text reply to your `choices`.
        buttons:
          type: array
          items: {$ref: "#/components/schemas/MessageButton"}
          description: The buttons of a business message, or the rows of its list.
        form: {$ref: "#/components/schemas/MessageForm", description: A form that the sender filled in.}
        order: {$ref: "#/components/schemas/MessageOrder", description: A cart that a customer sent.}
        product: {$ref: "#/components/schemas/MessageProduct", description: The product that the message shows or asks about.}
        payment: {$ref: "#/components/schemas/MessagePayment", description: The amount of a payment request.}
        event: {$ref: "#/components/schemas/MessageMeeting", description: A calendar event or a scheduled call.}
        invite: {$ref: "#/components/schemas/MessageInvite", description: An invitation to a group or a channel.}
        referral: {$ref: "#/components/schemas/MessageReferral", description: The ad or post from which the sender opened the chat.}
        link_preview: {$ref: "#/components/schemas/MessageLinkPreview", description: The preview of a link in the text.}
        album: {type: string, description: An ID that the items of one album share.}
        view_once: {type: boolean, description: "`true` for a view-once message."}
        forwarded: {type: boolean, description: "`true` if the message was forwarded."}
        forwarding_score: {type: integer, description: How many times the message has been forwarded. 127 means five times or more.}
        disappears_at: {type: string, format: date-time, description: When phones remove a disappearing message. The stored copy stays.}
    EmptyMessageContent:
      description: Content fields that are present but empty in events without content.
      type: object
      required: [text, caption, reply_to, mentions, media]
      properties:
        text: {type: "null", description: "Always `null`."}
        caption: {type: "null", description: "Always `null`."}
        reply_to: {type: "null", description: "Always `null`."}
        mentions: {type: array, items: {type: string}, description: Always empty.}
        media: {type: "null", description: "Always `null`."}
    IncomingMessagePayload:
      description: An incoming message.
      allOf:
        - {$ref: "#/components/schemas/MessageHeader"}
        - {$ref: "#/components/schemas/MessageContent"}
        - type: object
          required: [type]
          properties:
            type:
              type: string
              description: >-
                `text`, `image`, `video`, `audio`, `voice`, `document`, `sticker`, `location`, `contact`, `poll`, `unknown`, or WhatsApp's
                name for a less common type.
            display_text: {type: string, description: "Only in a burst: the message as a phone shows it at the time of the attempt."}
    MessageSentPayload:
      description: A message that the account sent.
      allOf:
        - {$ref: "#/components/schemas/MessageHeader"}
        - {$ref: "#/components/schemas/MessageContent"}
        - type: object
          required: [type]
          properties:
            type: {type: string, description: "The message's type, as in the `message` event."}
            choices: {$ref: "#/components/schemas/OfferedChoices", description: "The `choices` of the request that sent the message."}
            outbox_id: {type: string, description: "The ID of the outbox item, if the message came from the outbox."}
            tag: {type: string, description: "The `tag` of that item, if it has one."}
    MessageAckPayload:
      description: The delivery status of a message that the account sent.
      type: object
      required: [id, chat, phone, lid, is_group, ack, ack_name, by, timestamp]
      properties:
        id: {type: string, description: "The message's ID, as `POST /send` returned it."}
        chat: {type: string, description: The chat's JID.}
        account_phone: {type: string, description: "The account's own number, in digits. Events from early releases lack it."}
        phone: {type: [string, "null"], description: "The recipient's number. `null` if it is hidden, or for a group."}
        lid: {type: [string, "null"], description: "The recipient's LID. `null` if it is unknown, or for a group."}
        is_group: {type: boolean, description: Whether the chat is a group.}
        ack: {type: integer, description: "The level: -1 rejected, 1 accepted by WhatsApp, 2 delivered, 3 read, 4 played."}
        ack_name:
          $ref: "#/components/schemas/AckName"
          description: "`ERROR` is -1, `SERVER` 1, `DEVICE` 2, `READ` 3 and `PLAYED` 4. `PENDING` isn't sent."
        by:
          type: [string, "null"]
          description: The JID of the person who sent the receipt. `null` for WhatsApp itself, or for several people.
        count: {type: integer, description: "In a group, how many members' receipts were merged into this event. It isn't updated later."}
        whatsapp_code: {type: integer, description: WhatsApp's error code for a rejected message.}
        until: {type: string, format: date-time, description: When the limit on new chats that caused the rejection ends.}
        timestamp: {type: string, format: date-time, description: When the message reached this level.}
        callback_data:
          type: string
          description: The `callback_data` of the request that sent the message, while its `message.sent` event is stored.
    AckName:
      description: The name of a delivery level, from -1 to 4.
      type: string
      enum: [ERROR, PENDING, SERVER, DEVICE, READ, PLAYED]
    MessageReactionPayload:
      description: A reaction to a message.
      allOf:
        - {$ref: "#/components/schemas/MessageHeader"}
        - {$ref: "#/components/schemas/EmptyMessageContent"}
        - type: object
          properties:
            refers_to: {$ref: "#/components/schemas/QuotedMessage", description: The message that was reacted to.}
            emoji: {type: string, description: "The reaction. Empty if it was removed, and absent if it can't be decrypted."}
    MessageEditedPayload:
      description: The new content of a message.
      allOf:
        - {$ref: "#/components/schemas/MessageHeader"}
        - {$ref: "#/components/schemas/MessageContent"}
        - type: object
          properties:
            refers_to: {$ref: "#/components/schemas/QuotedMessage", description: The message that was edited.}
            type: {type: string, description: The type of the new content. Absent if the edit can't be decrypted.}
            added_option: {type: string, description: The option that someone has added to a poll. Such an edit has no other content.}
    MessageRevokedPayload:
      description: The deletion of a message.
      allOf:
        - {$ref: "#/components/schemas/MessageHeader"}
        - {$ref: "#/components/schemas/EmptyMessageContent"}
        - type: object
          required: [refers_to]
          properties:
            refers_to: {$ref: "#/components/schemas/QuotedMessage", description: The message that was deleted.}
            outbox_id: {type: string, description: "The ID of the outbox item, if an agent deleted the message in Chatwoot."}
    MessagePinnedPayload:
      description: A pin, or its removal.
      allOf:
        - {$ref: "#/components/schemas/MessageHeader"}
        - {$ref: "#/components/schemas/EmptyMessageContent"}
        - type: object
          required: [refers_to, pinned]
          properties:
            refers_to: {$ref: "#/components/schemas/QuotedMessage", description: The message that was pinned or unpinned.}
            pinned: {type: boolean, description: "`false` if the pin was removed."}
            seconds: {type: integer, description: How long the message stays pinned. Absent if the pin was removed.}
    MessageUndecryptablePayload:
      description: A message that can't be decrypted. `reason` says why.
      allOf: [{$ref: "#/components/schemas/MessageHeader"}, {$ref: "#/components/schemas/EmptyMessageContent"}]
    PollVotePayload:
      description: A vote in a poll.
      allOf:
        - {$ref: "#/components/schemas/MessageHeader"}
        - {$ref: "#/components/schemas/EmptyMessageContent"}
        - type: object
          properties:
            refers_to: {$ref: "#/components/schemas/QuotedMessage", description: The poll.}
            votes:
              type: array
              items: {type: string}
              description: >-
                The hexadecimal SHA-256 of each chosen option. Empty if the vote was withdrawn, and absent if it can't be decrypted.
            options:
              type: array
              items: {type: string}
              description: The chosen options, in the order of `votes`. Absent if the poll's event is no longer stored.
    SessionStatusPayload:
      description: A change of an account's state.
      type: object
      required: [state, previous, reason, message]
      properties:
        state: {type: string, description: "The new state, such as `READY`, `QR_REQUIRED` or `DISCONNECTED_LOGOUT`."}
        previous: {type: [string, "null"], description: "The state in the previous `session.status` event, or `null` for the first one."}
        reason: {type: [string, "null"], description: "The code of the account's `last_error`, such as `BANNED`."}
        message: {type: [string, "null"], description: The same error in words.}
        offline_since:
          type: string
          format: date-time
          description: When a linked account went offline. `READY` has it after an outage of 10 seconds or more.
        last_gap:
          $ref: "#/components/schemas/AccountGap"
          description: Present only when the recovery of missed messages has just ended as `incomplete`.
        phone: {type: string, description: "The account's number, in the state `READY`."}
    SessionQrPayload:
      description: A QR code for linking.
      type: object
      required: [qr, expires_at]
      properties:
        qr: {type: string, description: The text to render as a QR code. It isn't an image.}
        expires_at: {type: string, format: date-time, description: When the code expires.}
    SessionPasskeyPayload:
      description: A passkey step during linking.
      type: object
      required: [stage, request, code]
      properties:
        stage:
          $ref: "#/components/schemas/PasskeyStep"
          description: "`challenge`: sign `request` with the passkey. `confirm`: compare `code` with the one on the phone."
        request:
          oneOf: [{$ref: "#/components/schemas/PasskeyOptions"}, {type: "null"}]
          description: The WebAuthn request options. `null` in the `confirm` stage.
        code: {type: [string, "null"], description: "The code that the phone also shows. `null` in the `challenge` stage."}
    PasskeyStep: {description: A step of linking with a passkey., type: string, enum: [challenge, confirm]}
    PasskeyOptions: {description: "WebAuthn request options in JSON form, as WhatsApp sent them.", type: object, additionalProperties: true}
    SessionPhonePayload:
      type: object
      required: [offline, phone_seen_at]
      properties:
        offline: {type: boolean, description: "`true` for the warning, and `false` when the phone is back."}
        phone_seen_at: {type: [string, "null"], format: date-time, description: When the phone last sent something. `null` if unknown.}
    SessionRestrictionPayload:
      description: A restriction that WhatsApp imposed or lifted.
      type: object
      required: [kind, active, code, reason, until]
      properties:
        kind:
          type: string
          description: "`banned`, `locked`, `reachout` (new chats are temporarily blocked) or `quota` (the quota of new chats is used up)."
        active: {type: boolean, description: "`true` when the restriction begins, and `false` when it ends."}
        code: {type: [integer, "null"], description: "WhatsApp's code for a ban or lock, such as 402 for a temporary ban."}
        reason: {type: [string, "null"], description: "The reason in words, or WhatsApp's name for the limit."}
        until: {type: [string, "null"], format: date-time, description: "When the restriction ends, if WhatsApp says so."}
    SessionHistoryPayload:
      description: The progress of the import that follows the account's last link.
      type: object
      required: [state, imported, skipped, updated_at]
      properties:
        state: {type: string, description: "`none`, `importing`, `done` or `stalled` (the phone stopped midway, or a chunk was lost)."}
        imported: {type: integer, description: "The number of imported messages, including those that were already stored."}
        skipped: {type: integer, description: The number of messages that were left out because of a limit.}
        updated_at: {type: [string, "null"], format: date-time, description: "When the import last made progress, if it has begun."}
    GroupEventHeader:
      description: The fields of every group event.
      type: object
      required: [chat, by, timestamp]
      properties:
        chat: {type: string, description: The group's JID.}
        by:
          oneOf: [{$ref: "#/components/schemas/EventPerson"}, {type: "null"}]
          description: Who made the change, or `null` if WhatsApp doesn't say.
        timestamp: {type: string, format: date-time, description: When the change was made.}
    EventPerson:
      description: A person in a group event.
      type: object
      required: [phone, lid]
      properties:
        phone: {type: [string, "null"], description: "The phone number in digits, or `null` if it is hidden."}
        lid: {type: [string, "null"], description: "The LID, or `null` if it is unknown."}
    EventGroupMember:
      description: A member of a group.
      allOf:
        - {$ref: "#/components/schemas/EventPerson"}
        - type: object
          required: [role]
          properties: {role: {$ref: "#/components/schemas/EventGroupRole", description: "The member's role. The creator is `superadmin`."}}
    EventGroupRole: {description: A role in a group., type: string, enum: [superadmin, admin, member]}
    GroupJoinedPayload:
      description: A group that the account is now a member of.
      allOf:
        - {$ref: "#/components/schemas/GroupEventHeader"}
        - type: object
          required: [reason, subject, description, owner, announce, locked, participants]
          properties:
            reason:
              $ref: "#/components/schemas/GroupJoinedReason"
              description: "`new` if the group was created with the account in it, `invite` if it joined by a link, and otherwise `added`."
            subject: {type: [string, "null"], description: The group's name.}
            description: {type: [string, "null"], description: The group's description.}
            owner: {oneOf: [{$ref: "#/components/schemas/EventPerson"}, {type: "null"}], description: The group's creator.}
            announce: {type: boolean, description: Whether only admins can send messages.}
            locked: {type: boolean, description: Whether only admins can edit the group's details.}
            community: {type: string, description: "The JID of the group's community. If it equals `chat`, the group is a community."}
            participants: {type: array, items: {$ref: "#/components/schemas/EventGroupMember"}, description: The members.}
    GroupJoinedReason: {description: How the account became a member., type: string, enum: [new, invite, added]}
    GroupLeftPayload:
      description: A group that the account is no longer a member of.
      allOf:
        - {$ref: "#/components/schemas/GroupEventHeader"}
        - type: object
          required: [reason]
          properties: {reason: {$ref: "#/components/schemas/GroupLeftReason", description: Why the membership ended.}}
    GroupLeftReason: {description: Why a membership ended., type: string, enum: [left, removed, deleted]}
    GroupParticipantsPayload:
      description: A change to a group's members.
      allOf:
        - {$ref: "#/components/schemas/GroupEventHeader"}
        - type: object
          required: [action, participants]
          properties:
            action: {$ref: "#/components/schemas/GroupParticipantsAction", description: What happened.}
            participants: {type: array, items: {$ref: "#/components/schemas/EventPerson"}, description: The people affected.}
    GroupParticipantsAction: {description: A change to a group's members., type: string, enum: [add, remove, promote, demote]}
    GroupUpdatePayload:
      description: The details of a group that changed.
      allOf:
        - {$ref: "#/components/schemas/GroupEventHeader"}
        - type: object
          properties:
            subject: {type: string, description: The new name.}
            description: {type: string, description: The new description. Empty if it was removed.}
            announce: {type: boolean, description: Whether only admins can send messages.}
            locked: {type: boolean, description: Whether only admins can edit the group's details.}
            ephemeral_seconds: {type: integer, description: How long messages last before they disappear. 0 turns this off.}
            invite: {type: string, description: The new invite link.}
            suspended: {type: boolean, description: Whether WhatsApp has suspended the group.}
            linked: {$ref: "#/components/schemas/EventGroupLink", description: A link to another group of a community was added.}
            unlinked: {$ref: "#/components/schemas/EventGroupLink", description: A link to another group of a community was removed.}
    EventGroupLink:
      description: The other end of a link in a community.
      type: object
      required: [id, relation]
      properties:
        id: {type: string, description: The other group's JID.}
        relation: {$ref: "#/components/schemas/GroupRelation", description: "What the other group is to `chat`."}
    GroupRelation: {description: How two groups of a community are related., type: string, enum: [subgroup, community, sibling]}
    GroupJoinRequestPayload:
      description: A request to join a group.
      allOf:
        - {$ref: "#/components/schemas/GroupEventHeader"}
        - type: object
          required: [action, participants]
          properties:
            action:
              $ref: "#/components/schemas/GroupJoinRequestAction"
              description: "`revoked` means that the person withdrew the request or an admin rejected it."
            participants: {type: array, items: {$ref: "#/components/schemas/EventPerson"}, description: The people who asked to join.}
            method: {type: string, description: "WhatsApp's name for how they asked, such as `invite_link`."}
    GroupJoinRequestAction: {description: A change to a request to join., type: string, enum: [created, revoked]}
    CallHeader:
      description: The fields of both call events.
      type: object
      required: [id, chat, from, is_group, phone, lid, video, timestamp]
      properties:
        id: {type: string, description: The call's ID.}
        chat: {type: string, description: "The JID of the caller, or of the group for a group call."}
        from: {type: string, description: The caller's JID.}
        is_group: {type: boolean, description: Whether it is a group call.}
        phone: {type: [string, "null"], description: "The caller's number, or `null` if it is hidden."}
        lid: {type: [string, "null"], description: "The caller's LID, or `null` if it is unknown."}
        video: {type: boolean, description: Whether it is a video call.}
        timestamp: {type: string, format: date-time, description: "When the call started ringing or, in `call.ended`, when it stopped."}
    CallReceivedPayload:
      description: An incoming call.
      allOf:
        - {$ref: "#/components/schemas/CallHeader"}
        - type: object
          required: [offline]
          properties:
            offline: {type: boolean, description: "Whether the call came while the account was offline. If so, it may already be over."}
    CallEndedPayload:
      description: The end of an incoming call.
      allOf:
        - {$ref: "#/components/schemas/CallHeader"}
        - type: object
          required: [missed, reason]
          properties:
            missed: {type: boolean, description: "Whether `reason` is `missed`."}
            reason:
              $ref: "#/components/schemas/CallEndedReason"
              description: "`answered` means on the phone or another device. `rejected` includes rejections through the API."
            auto_rejected: {type: boolean, description: "`true` if the setting `reject_calls` rejected the call. Chats show it as missed."}
    CallEndedReason: {description: Why a call stopped ringing., type: string, enum: [missed, answered, rejected]}
    ChannelMessagePayload:
      description: A post in a channel.
      allOf:
        - {$ref: "#/components/schemas/ChannelPostHeader"}
        - {$ref: "#/components/schemas/MessageContent"}
        - type: object
          required: [edited, offline]
          properties:
            edited: {type: boolean, description: "`true` if this is a new version of the post with the same `server_id`."}
            offline: {type: boolean, description: "`true` if the post was delivered late, because the account was offline."}
    ChatPresencePayload:
      description: What a person is doing.
      type: object
      required: [chat, from, is_group, phone, lid, state, last_seen]
      properties:
        chat: {type: string, description: The chat's JID.}
        from: {type: string, description: The person's JID.}
        is_group: {type: boolean, description: Whether the chat is a group.}
        phone: {type: [string, "null"], description: "The person's number, or `null` if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        state:
          $ref: "#/components/schemas/ChatPresenceState"
          description: What the person is doing. `paused` means that they stopped typing or recording.
        last_seen:
          type: [string, "null"]
          format: date-time
          description: When an offline person was last online. `null` if they hide it, and in other states.
    ChatPresenceState: {description: What a person is doing., type: string, enum: [typing, recording, paused, online, offline]}
    OutboxFailedPayload:
      description: An outbox item that failed or expired.
      type: object
      required: [id, state, to, chat, tag, send_at, expires_at, message_id, error]
      properties:
        id: {type: string, description: The item's ID.}
        state: {$ref: "#/components/schemas/OutboxFailedState", description: The item's final state.}
        to: {type: string, description: The recipient that you passed.}
        chat: {type: string, description: "The recipient's JID, with the number in the form that you used in `to`."}
        tag: {type: [string, "null"], description: The item's `tag`.}
        send_at: {type: string, format: date-time, description: When the item was due.}
        expires_at: {type: string, format: date-time, description: The item's `expires_at`.}
        message_id: {type: [string, "null"], description: "The message's ID, or `null` if sending never began."}
        error: {$ref: "#/components/schemas/OutboxError", description: Why the item failed or expired.}
        sent_by: {type: string, description: "The name of the API key that added the item. Keys that are limited to chats don't see it."}
    OutboxNoticePayload:
      description: An outbox item that is delayed or was canceled.
      type: object
      required: [id, to, chat]
      properties:
        id: {type: string, description: The item's ID.}
        to: {type: string, description: The recipient that you passed.}
        chat: {type: string, description: The recipient's JID.}
    OutboxFailedState: {description: The final state of an item that failed or expired., type: string, enum: [failed, expired]}
    ChatHistoryPayload:
      description: The end of the phone's answer to a request for older messages.
      type: object
      required: [id, chat, phone, lid, count, more]
      properties:
        id: {type: string, description: The `id` in the response to the request.}
        chat: {type: string, description: The chat's JID.}
        phone: {type: [string, "null"], description: "The other person's number, or `null` in a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The other person's LID, or `null` in a group or if it is unknown."}
        count: {type: integer, description: "The number of messages in the answer, including those that were already stored."}
        more: {type: boolean, description: "`true` if another request can return older messages."}
    StoryViewPayload:
      description: A view of a status.
      type: object
      required: [id, phone, lid]
      properties:
        id: {type: string, description: The `id` from `POST /stories`.}
        phone: {type: [string, "null"], description: "The viewer's number, or `null` if it is unknown."}
        lid: {type: [string, "null"], description: "The viewer's LID, or `null` if it is unknown."}
    StoryRequest:
      anyOf: [{$ref: "#/components/schemas/StoryTextRequest"}, {$ref: "#/components/schemas/StoryFileRequest"}]
    StoryRecipients:
      description: The saved contacts who get the status. One recipient needs no list.
      anyOf:
        - {type: array, minItems: 1, maxItems: 256, items: {$ref: "#/components/schemas/PersonAddress"}}
        - {$ref: "#/components/schemas/PersonAddress"}
    StoryTextRequest:
      type: object
      description: A text on a colored background.
      additionalProperties: false
      required: [to, message]
      properties:
        to: {$ref: "#/components/schemas/StoryRecipients"}
        type: {type: [string, "null"], enum: [text, null]}
        message: {type: string, pattern: "\\S", maxLength: 700}
        background: {type: [string, "null"], pattern: "^#[0-9A-Fa-f]{6}$", description: "The background's color. Defaults to `#128C7E`."}
        text_color: {type: [string, "null"], pattern: "^#[0-9A-Fa-f]{6}$", description: "The text's color. Defaults to `#FFFFFF`."}
        font:
          type: [string, "null"]
          description: Defaults to `system`.
          enum: [system, system_text, script, bold, morning_breeze, calistoga, exo2, courier, null]
    StoryFileRequest:
      type: object
      description: An image or a video, given by URL, as base64 or by reference to an earlier message.
      additionalProperties: false
      required: [to, type, file]
      properties:
        to: {$ref: "#/components/schemas/StoryRecipients"}
        type: {type: string, enum: [image, video]}
        file:
          description: The file to post, of up to 100 MB by default (`--media-max`).
          anyOf:
            - {$ref: "#/components/schemas/FileURL"}
            - {$ref: "#/components/schemas/FileData"}
            - {$ref: "#/components/schemas/FileFromMessage"}
            - {$ref: "#/components/schemas/FileFromMediaID"}
        caption: {type: [string, "null"], description: The text to show with the file.}
        convert: {$ref: "#/components/schemas/Convert"}
    StoryFileForm:
      type: object
      description: An upload of an image or a video.
      additionalProperties: false
      required: [to, type, file]
      properties:
        to:
          type: array
          minItems: 1
          items: {$ref: "#/components/schemas/PersonAddress"}
          description: >-
            The saved contacts who get the status. Each takes one part, and a form must have fewer than 100 parts. For more people, send
            one part with a JSON list.
        type: {type: string, enum: [image, video]}
        file: {type: string, format: binary, description: "The file to post, of up to 100 MB by default (`--media-max`).", minLength: 1}
        caption: {type: string, description: The text to show with the file.}
        convert: {type: boolean, description: As in `POST /send`.}
    PostedStory:
      type: object
      description: A posted status.
      required: [id, timestamp, recipients, left_out]
      properties:
        id: {type: string, description: "The status's ID, for `DELETE /stories/{id}` and in `story.viewed`."}
        timestamp: {type: string, format: date-time}
        recipients: {type: integer, description: The number of different people to whom the status was sent.}
        left_out:
          type: array
          description: The entries of `to` to which it was not sent.
          items: {$ref: "#/components/schemas/StoryLeftOut"}
    StoryLeftOut:
      type: object
      description: A person who didn't get a status.
      required: [to, phone, lid, reason]
      properties:
        to: {type: string, description: The entry as you wrote it.}
        phone: {type: [string, "null"], description: "The person's number, or `null` if it is unknown."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        reason:
          type: string
          description: >-
            The person isn't in the address book (`not_saved`), has no WhatsApp account (`not_on_whatsapp`), is excluded by the phone's
            status privacy (`hidden`), is on the opt-out list (`opted_out`), is new to the account while WhatsApp limits its new chats
            (`restricted`), or has no device for which the status could be encrypted (`unreachable`).
          enum: [not_saved, not_on_whatsapp, hidden, opted_out, restricted, unreachable]
    OptOutPayload:
      description: A change to the opt-out list.
      type: object
      required: [phone, lid, source, keyword]
      properties:
        phone: {type: [string, "null"], description: "The person's number, or `null` if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        source: {$ref: "#/components/schemas/OptOutSource", description: Whether the person's message or your request changed the list.}
        keyword: {type: [string, "null"], description: "The text of the person's message, or `null` if `source` is `api`."}
    ChatNeedsPersonPayload:
      description: The payload of `chat.needs_person`.
      type: object
      required: [chat, phone, lid, reason]
      properties:
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        phone: {type: [string, "null"], description: "The person's number, or `null` for a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` for a group or if it is unknown."}
        reason: {type: string, enum: [requested, turn_limit], description: Whether a request or the limit on turns paused the bot.}
    ChatUpdatePayload:
      description: The payload of `chat.update`.
      type: object
      required: [chat, phone, lid]
      properties:
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        phone: {type: [string, "null"], description: "The person's number, or `null` for a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` for a group or if it is unknown."}
        archived: {type: boolean, description: Whether the chat is archived.}
        pinned: {type: boolean, description: Whether the chat is pinned to the top of the list.}
        muted_until: {type: [string, "null"], description: "When the mute ends: a time, `forever`, or `null` if the chat isn't muted."}
        unread: {type: boolean, description: Whether the chat is marked as unread. Unread messages don't set this.}
    ChatClearedPayload:
      description: The payload of `chat.cleared`.
      type: object
      required: [chat, phone, lid, until, include_starred]
      properties:
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        phone: {type: [string, "null"], description: "The person's number, or `null` for a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` for a group or if it is unknown."}
        until: {type: [string, "null"], format: date-time, description: "The time of the newest deleted message, or `null` if it is unknown."}
        include_starred: {type: boolean, description: Whether starred messages were deleted too.}
    ChatDeletedPayload:
      description: The payload of `chat.deleted`.
      type: object
      required: [chat, phone, lid, until]
      properties:
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        phone: {type: [string, "null"], description: "The person's number, or `null` for a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` for a group or if it is unknown."}
        until: {type: [string, "null"], format: date-time, description: "The time of the newest deleted message, or `null` if it is unknown."}
    MessageStarredPayload:
      description: The payload of `message.starred`.
      type: object
      required: [chat, phone, lid, id, sender, starred]
      properties:
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        phone: {type: [string, "null"], description: "The person's number, or `null` for a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` for a group or if it is unknown."}
        id: {type: string, description: The message's ID.}
        sender: {type: [string, "null"], description: "The JID of the message's author, or `null` if it is unknown."}
        starred: {type: boolean, description: Whether the message is starred now.}
    LabelUpdatePayload:
      description: The payload of `label.update`.
      type: object
      required: [id, name, color, deleted]
      properties:
        id: {type: string, description: The label's ID.}
        name: {type: string, description: The label's name.}
        color: {type: integer, description: An index into the app's palette of 20 colors.}
        deleted: {type: boolean, description: Whether the label was deleted.}
    ChatLabelPayload:
      description: The payload of `chat.label`.
      type: object
      required: [chat, phone, lid, label_id, labeled]
      properties:
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        phone: {type: [string, "null"], description: "The person's number, or `null` for a group or if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` for a group or if it is unknown."}
        label_id: {type: string, description: The label's ID.}
        labeled: {type: boolean, description: Whether the chat has the label now.}
    ContactUpdatePayload:
      description: The payload of `contact.update`.
      type: object
      required: [phone, lid, name]
      properties:
        phone: {type: [string, "null"], description: "The person's number, or `null` if it is hidden."}
        lid: {type: [string, "null"], description: "The person's LID, or `null` if it is unknown."}
        name: {type: [string, "null"], description: "The name in the address book, or `null` if it was removed."}
    MessageBurstPayload:
      description: The messages of a burst.
      type: object
      required: [chat, from, phone, lid, name, is_group, text, messages]
      properties:
        chat: {type: string, description: "The address to pass as `to` in `POST /send`."}
        from: {type: string, description: The sender's JID.}
        phone: {type: [string, "null"], description: "The sender's number, in digits, or `null` if it is hidden."}
        lid: {type: [string, "null"], description: "The sender's LID, or `null` if it is unknown."}
        name: {type: [string, "null"], description: "The sender's profile name, which the sender chooses."}
        is_group: {type: boolean, description: Whether the chat is a group.}
        text: {type: string, description: "The texts and captions, one per line. It is empty if there are none."}
        display_text: {type: string, description: "The `display_text` of the messages at the time of this attempt, joined by line breaks."}
        messages:
          type: array
          description: "The payloads of the `message` events, oldest first: at least 1 and at most 50."
          items: {$ref: "#/components/schemas/IncomingMessagePayload"}
    WebhookTestPayload: {description: An empty object., type: object}
    QuotedMessage:
      description: A message that another one refers to.
      type: object
      required: [id, sender, text]
      properties:
        id: {type: string, description: The message's ID.}
        sender: {type: [string, "null"], description: "The JID of its sender, if known."}
        text: {type: [string, "null"], description: "Its text or caption, as the reply quotes it. Always `null` in `refers_to`."}
        status: {type: boolean, description: "`true` if it is a status update and not a message in the chat."}
    MessageMedia:
      description: A file, as its sender describes it. Optional fields are absent if the sender left them out.
      type: object
      required: [mimetype, filename, size, sha256, url]
      properties:
        type:
          type: string
          description: The kind of file, such as `document`. Present only if it differs from the message's `type`, as in a template.
        mimetype: {type: string, description: The MIME type.}
        filename: {type: [string, "null"], description: The file name of a document.}
        size: {type: integer, format: int64, description: "The size in bytes, or 0 if the message doesn't give it."}
        sha256: {type: string, description: The hexadecimal SHA-256 of the file.}
        url:
          type: [string, "null"]
          description: Where to download the file, or `null` if you can't. It is a path unless the nodes run with `--public-url`.
        seconds: {type: integer, description: The duration of audio or video.}
        width: {type: integer, description: The width in pixels.}
        height: {type: integer, description: The height in pixels.}
        animated: {type: boolean, description: "`true` for a GIF, which WhatsApp sends as a video, or an animated sticker."}
        video_note: {type: boolean, description: "`true` for a video note, which is a round video."}
        voice: {type: boolean, description: "`true` for a voice note."}
        view_once: {type: boolean, description: "`true` for a view-once file."}
        thumbnail: {type: boolean, description: "`true` if you can get a JPEG preview by adding `thumbnail=1` to the query of `url`."}
    MessageLinkPreview:
      description: The preview of a link. The sender writes it, so it may not match the page.
      type: object
      required: [url]
      properties:
        url: {type: string, description: "The link, as it appears in the text."}
        title: {type: string, description: The preview's title.}
        description: {type: string, description: The text below the title.}
    MessageLocation:
      description: A place on the map.
      type: object
      required: [latitude, longitude, name, address]
      properties:
        latitude: {type: number, description: The latitude in degrees.}
        longitude: {type: number, description: The longitude in degrees.}
        name: {type: [string, "null"], description: The name of the place.}
        address: {type: [string, "null"], description: The address of the place.}
    MessageContact:
      description: A contact card.
      type: object
      required: [name, phone, vcard]
      properties:
        name: {type: string, description: The display name.}
        phone: {type: [string, "null"], description: "The card's WhatsApp number, or else its first number, in digits."}
        vcard: {type: string, description: The complete vCard.}
    MessagePoll:
      description: A poll.
      type: object
      required: [name, options, selectable]
      properties:
        name: {type: string, description: The question.}
        options: {type: array, items: {type: string}, description: The possible answers.}
        selectable: {type: integer, description: How many options one person can choose. 0 means any number.}
    SelectedChoice:
      description: The option that a person chose.
      type: object
      required: [kind, id, title, description, message_id]
      properties:
        kind: {type: string, description: "`buttons` or `list`."}
        id: {type: string, description: The option's ID.}
        title: {type: string, description: The option's title.}
        description: {type: string, description: "The option's description, or an empty string."}
        message_id: {type: string, description: The ID of the message that offered the option.}
    OfferedChoices:
      description: The options that a sent message offers.
      type: object
      required: [kind, options]
      properties:
        kind: {type: string, description: "`buttons` or `list`."}
        options: {type: array, items: {$ref: "#/components/schemas/OfferedOption"}, description: The options.}
        native: {type: boolean, description: "`true` if the request asked for reply buttons, even if WhatsApp rejected them."}
        offset: {type: integer, description: How many options in earlier messages share this numbering.}
        follows: {type: string, description: The ID of the last of those messages.}
        numbers: {type: array, items: {type: integer}, description: "The numbers that the text gives the options, unless they count up from 1."}
    OfferedOption:
      description: One option that a sent message offers.
      type: object
      required: [id, title, description]
      properties:
        id: {type: string, description: The option's ID.}
        title: {type: string, description: The option's title.}
        description: {type: string, description: "The option's description, or an empty string."}
    MessageButton:
      description: A button, or a row of a list.
      type: object
      required: [type, title]
      properties:
        type: {type: string, description: "`reply`, `url`, `call`, `copy`, or WhatsApp's name for another type."}
        title: {type: string, description: The label.}
        id: {type: string, description: The ID that a tap sends back.}
        description: {type: string, description: The description of a row.}
        section: {type: string, description: "The title of the list's section or the carousel's card, cut to 100 bytes."}
        url: {type: string, description: "The address that a `url` button opens."}
        phone: {type: string, description: "The number that a `call` button dials."}
        code: {type: string, description: "The text that a `copy` button copies, or the Pix key or code of a payment button."}
    MessageForm:
      description: A completed form.
      type: object
      required: [name, response_json]
      properties:
        name: {type: string, description: WhatsApp's name for the kind of form.}
        response_json: {type: string, description: "The answers, exactly as sent. They may not be valid JSON."}
    MessageOrder:
      description: "A cart. `GET /messages/{id}/order` returns its items."
      type: object
      required: [id, title, item_count]
      properties:
        id: {type: string, description: The order's ID.}
        title: {type: string, description: The order's title.}
        item_count: {type: integer, description: The number of items.}
        amount: {type: number, description: "The amount in whole currency units, such as 12.99."}
        currency: {type: string, description: The ISO 4217 currency code.}
    Order:
      description: A cart with its items.
      type: object
      required: [id, items]
      properties:
        id: {type: string, description: The order's ID.}
        items: {type: array, items: {$ref: "#/components/schemas/OrderItem"}}
        amount: {type: number, description: The total in whole currency units. It is absent if the catalog has no prices.}
        currency: {type: string, description: The ISO 4217 currency code.}
    OrderItem:
      description: A product in a cart.
      type: object
      required: [id, name, quantity]
      properties:
        id: {type: string, description: WhatsApp's ID for the product.}
        name: {type: string, description: The product's name.}
        quantity: {type: integer, description: How many the customer wants.}
        amount: {type: number, description: "The price of one, such as 12.99. It is absent if the catalog has no price."}
        currency: {type: string, description: The ISO 4217 currency code.}
    MessageProduct:
      description: An item in a catalog.
      type: object
      required: [id, title]
      properties:
        id: {type: string, description: WhatsApp's ID for the product.}
        title: {type: string, description: The product's name.}
        description: {type: string, description: The product's description.}
        retailer_id: {type: string, description: The seller's own ID for the product.}
        url: {type: string, description: The product's web page.}
        amount: {type: number, description: "The amount in whole currency units, such as 12.99."}
        currency: {type: string, description: The ISO 4217 currency code.}
    MessagePayment:
      description: An amount of money.
      type: object
      properties:
        amount: {type: number, description: "The amount in whole currency units, such as 12.99."}
        currency: {type: string, description: The ISO 4217 currency code.}
    MessageMeeting:
      description: A calendar event or a scheduled call.
      type: object
      required: [name]
      properties:
        name: {type: string, description: The title.}
        description: {type: string, description: The description.}
        starts_at: {type: string, format: date-time, description: When it starts.}
        ends_at: {type: string, format: date-time, description: When it ends.}
        link: {type: string, description: The URL for joining the call.}
        canceled: {type: boolean, description: "`true` if it was canceled."}
    MessageInvite:
      description: An invitation to a group or a channel.
      type: object
      required: [chat, name]
      properties:
        chat: {type: string, description: The JID of the group or channel.}
        name: {type: string, description: Its name.}
        code: {type: string, description: The code of a group invitation.}
        expires_at: {type: string, format: date-time, description: When the invitation expires.}
    MessageReferral:
      description: The ad or post from which the sender opened the chat. Any sender can forge these fields.
      type: object
      properties:
        ctwa_clid: {type: string, description: The click ID of a click-to-WhatsApp ad.}
        source_id: {type: string, description: The ID of the ad or post.}
        source_type: {type: string, description: "`ad` or `post`."}
        source_url: {type: string, description: The URL of the ad or post.}
        title: {type: string, description: The headline.}
        body: {type: string, description: The body text.}
        thumbnail_url: {type: string, description: The URL of the picture.}
    LegacyConnectResponse:
      type: object
      required: [success, state, alreadyConnected]
      properties:
        success: {type: boolean, const: true}
        state: {$ref: "#/components/schemas/AccountState"}
        alreadyConnected: {type: boolean}
    LegacyErrorResponse:
      type: object
      description: The error shape of some legacy routes.
      required: [error]
      properties:
        ok: {type: boolean}
        error: {type: string}
        message: {type: string}
        state: {$ref: "#/components/schemas/AccountState"}
        current_state: {$ref: "#/components/schemas/AccountState"}
        can_send_messages: {type: boolean}
    LegacyFrontendStatus:
      type: object
      required: [ok, cliente_id, state, connected, connecting, needs_qr, can_send_messages, recommended_action]
      properties:
        ok: {type: boolean, const: true}
        cliente_id: {$ref: "#/components/schemas/AccountID", description: The account's ID.}
        state: {$ref: "#/components/schemas/AccountState"}
        connected: {type: boolean}
        connecting: {type: boolean}
        needs_qr: {type: boolean}
        can_send_messages: {type: boolean}
        recommended_action: {type: string}
        qr_code_base64: {$ref: "#/components/schemas/QRImage"}
    LegacyHubQR:
      type: object
      required: [qr_string, qr_expires_at]
      properties:
        qr_string: {$ref: "#/components/schemas/QRImage"}
        qr_expires_at: {type: [string, "null"], format: date-time}
    LegacyHubSession:
      type: object
      required: [instance_id, phone_number, status, qr_status, qr_string, qr_generated_at, qr_expires_at, connected_at, disconnected_at,
        last_error_code, last_error_message]
      properties:
        instance_id: {type: string}
        phone_number: {type: [string, "null"], pattern: "^[+][0-9]+$"}
        status: {type: string, enum: [init, qr_required, connecting, connected, disconnected, error]}
        qr_status: {type: string, enum: [none, generated, expired, used]}
        qr_string: {type: [string, "null"], pattern: "^data:image/png;base64,"}
        qr_generated_at: {type: [string, "null"], format: date-time}
        qr_expires_at: {type: [string, "null"], format: date-time}
        connected_at: {type: [string, "null"], format: date-time}
        disconnected_at: {type: [string, "null"], format: date-time}
        last_error_code: {type: [string, "null"]}
        last_error_message: {type: [string, "null"]}
    LegacyQRCode:
      type: object
      required: [qr]
      properties: {qr: {$ref: "#/components/schemas/QRImage"}}
    LegacyQRWithState:
      type: object
      required: [state, expires_in, qr]
      properties:
        state: {$ref: "#/components/schemas/AccountState"}
        expires_in: {type: integer, minimum: 0}
        qr: {$ref: "#/components/schemas/QRImage"}
    LegacyStatus:
      type: object
      required: [cliente_id, connected, state, status, reconnection_attempts, max_reconnection_attempts, can_send_messages, needs_qr,
        is_recoverable, recommended_action, qr_code_base64]
      properties:
        cliente_id: {$ref: "#/components/schemas/AccountID", description: The account's ID.}
        connected: {type: boolean}
        state: {$ref: "#/components/schemas/AccountState"}
        status: {$ref: "#/components/schemas/AccountState"}
        reconnection_attempts: {type: integer, minimum: 0}
        max_reconnection_attempts: {type: integer, minimum: 0}
        can_send_messages: {type: boolean}
        needs_qr: {type: boolean}
        is_recoverable: {type: boolean}
        recommended_action: {type: string}
        qr_code_base64: {type: [string, "null"], pattern: "^data:image/png;base64,"}
    CloudApp:
      type: object
      required: [whatsapp_business_api_data]
      properties: {whatsapp_business_api_data: {$ref: "#/components/schemas/CloudAppData"}}
    CloudAppData:
      type: object
      required: [id, name, link]
      properties:
        id: {type: string}
        name: {type: string}
        link: {type: string}
    CloudAppList:
      type: object
      required: [data]
      properties: {data: {type: array, items: {$ref: "#/components/schemas/CloudApp"}}}
    CloudAudio:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, audio]
          properties:
            type: {type: string, const: audio}
            audio: {$ref: "#/components/schemas/CloudAudioContent"}
    CloudAudioContent:
      type: object
      description: Pass either `link` or `id`.
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: The ID of an uploaded or received file.}
        voice:
          type: [boolean, string, integer, "null"]
          description: Whether to send a voice note. By default, only a file that already is Opus in Ogg is sent as one.
    CloudCallback:
      type: object
      properties:
        override_callback_uri:
          description: The callback URL. An empty string removes the callback, and `null` leaves it unchanged.
          anyOf: [{$ref: "#/components/schemas/WebhookURL"}, {type: [string, "null"], enum: ["", null]}]
        verify_token: {type: [string, integer, "null"], description: "If set, the endpoint must echo a challenge before the URL is saved."}
    CloudContacts:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, contacts]
          properties:
            type: {type: string, const: contacts}
            contacts:
              type: array
              description: Contact cards in Meta's format, with `name`, `phones`, `emails`, `urls`, `addresses`, `org` and `birthday`.
              minItems: 1
              maxItems: 100
              items: {type: object}
    CloudDocument:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, document]
          properties:
            type: {type: string, const: document}
            document: {$ref: "#/components/schemas/CloudDocumentContent"}
    CloudDocumentContent:
      type: object
      description: Pass either `link` or `id`.
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: The ID of an uploaded or received file.}
        caption: {type: [string, integer, "null"]}
        filename: {type: [string, integer, "null"]}
    CloudEnvelope:
      type: object
      properties:
        to:
          type: [string, integer, "null"]
          description: A phone number with its country code, or a group's JID.
          example: "5491100000001"
        recipient: {type: [string, integer, "null"], description: "A `user_id`. It is used if `to` is missing."}
        context: {description: "An object with the `message_id` to quote. It is ignored if that message is no longer stored."}
        biz_opaque_callback_data:
          type: [string, integer, "null"]
          description: Your own reference. It is repeated in each status of the message.
          maxLength: 512
    CloudError:
      type: object
      required: [message, type, code, error_data, is_transient, fbtrace_id]
      properties:
        message: {type: string}
        type: {type: string, const: OAuthException}
        code:
          type: integer
          description: |-
            Meta's code for this kind of error.

            | `code` | Status | Meaning |
            |---|---|---|
            | 100 | 400 | The request is malformed. With `error_subcode` 33, the account, file, path or method doesn't exist. |
            | 190 | 401 | The API key is missing or invalid. |
            | 200 | 403 | The key doesn't cover this account, or lacks the required scope. |
            | 2200 | 400 | The callback didn't return the verification challenge. |
            | 130429 | 429 | You are sending too fast. |
            | 131000 | 400, 500 | WhatsApp rejected the message (400), or an internal error occurred (500). |
            | 131000 | 504 | The message may have been sent. Retry with the same body within 10 minutes, and it is delivered only once. |
            | 131008 | 400 | A required field is missing. |
            | 131009 | 400 | A field is invalid. |
            | 131016 | 503 | The service is temporarily unavailable. Nothing was sent, so you can retry. |
            | 131026 | 400 | The number isn't on WhatsApp, or doesn't accept the message. |
            | 131031 | 403 | WhatsApp has banned the account. |
            | 131041 | 400 | The group doesn't exist. |
            | 131048 | 429 | WhatsApp blocks new chats until `error_data.until`, or the account has reached `new_chats_per_day`. |
            | 131050 | 403 | The recipient has opted out. |
            | 131051 | 400 | The message type isn't supported. |
            | 131052 | 400 | A received file is no longer available. |
            | 131053 | 400, 503 | A file couldn't be fetched, uploaded or sent. |
            | 132000 | 400 | The template takes exactly one text parameter. |
            | 132001 | 400 | The template doesn't exist. |
            | 133010 | 400 | The account isn't linked, or is stopped. |
        error_subcode: {type: integer}
        error_data: {$ref: "#/components/schemas/CloudErrorData"}
        is_transient: {type: boolean}
        fbtrace_id: {type: string, description: "The request's ID, as in `X-Request-Id`."}
    CloudErrorData:
      type: object
      required: [messaging_product, details]
      properties:
        messaging_product: {type: string, const: whatsapp}
        details: {type: string}
        until: {type: string, format: date-time, description: "For code 131048: when the account can start new chats again."}
    CloudErrorResponse:
      type: object
      required: [error]
      properties: {error: {$ref: "#/components/schemas/CloudError"}}
    CloudFile:
      type: object
      required: [messaging_product, id, url, mime_type, sha256, file_size]
      properties:
        messaging_product: {type: string, const: whatsapp}
        id: {type: string}
        url: {type: string, description: The download URL. It requires the same API key.}
        mime_type: {type: string}
        sha256: {type: string}
        file_size: {type: integer}
    CloudImage:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, image]
          properties:
            type: {type: string, const: image}
            image: {$ref: "#/components/schemas/CloudImageContent"}
    CloudImageContent:
      type: object
      description: Pass either `link` or `id`.
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: The ID of an uploaded or received file.}
        caption: {type: [string, integer, "null"]}
    CloudInteractive:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, interactive]
          properties:
            type: {type: string, const: interactive}
            interactive: {$ref: "#/components/schemas/CloudInteractiveContent"}
    CloudInteractiveContent:
      type: object
      description: Buttons, a list or a link. They are sent as a text with numbered options.
      required: [type, action]
      properties:
        type: {type: string, enum: [button, list, cta_url]}
        action: {type: [object, string]}
    CloudLocation:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, location]
          properties:
            type: {type: string, const: location}
            location: {$ref: "#/components/schemas/CloudLocationContent"}
    CloudLocationContent:
      type: object
      required: [latitude, longitude]
      properties:
        latitude: {type: [number, string]}
        longitude: {type: [number, string]}
        name: {type: [string, integer, "null"]}
        address: {type: [string, integer, "null"]}
    CloudMessageRequest:
      description: A message or read receipt in the Cloud API's format. Unknown fields are ignored, and `null` is treated as absent.
      anyOf:
        - {$ref: "#/components/schemas/CloudText"}
        - {$ref: "#/components/schemas/CloudImage"}
        - {$ref: "#/components/schemas/CloudVideo"}
        - {$ref: "#/components/schemas/CloudDocument"}
        - {$ref: "#/components/schemas/CloudSticker"}
        - {$ref: "#/components/schemas/CloudAudio"}
        - {$ref: "#/components/schemas/CloudLocation"}
        - {$ref: "#/components/schemas/CloudContacts"}
        - {$ref: "#/components/schemas/CloudReaction"}
        - {$ref: "#/components/schemas/CloudInteractive"}
        - {$ref: "#/components/schemas/CloudTemplate"}
        - {$ref: "#/components/schemas/CloudRead"}
    CloudMessageTemplate:
      type: object
      required: [id, name, language, status, category, components]
      properties:
        id: {type: string}
        name: {type: string, const: text}
        language: {type: string}
        status: {type: string, const: APPROVED}
        category: {type: string}
        parameter_format: {type: string}
        components: {type: array, items: {$ref: "#/components/schemas/CloudTemplateComponent"}}
    CloudTemplateComponent:
      type: object
      properties:
        type: {type: string}
        text: {type: string}
        example: {$ref: "#/components/schemas/CloudTemplateExample"}
    CloudTemplateExample:
      type: object
      properties:
        body_text: {type: array, items: {type: array, items: {type: string}}}
    CloudPhoneNumber:
      type: object
      required: [id, display_phone_number, verified_name, name, status, quality_rating]
      properties:
        id: {type: string}
        display_phone_number: {type: string, pattern: "^[+][0-9]+$"}
        verified_name: {type: string}
        name: {type: string}
        status: {type: string, enum: [CONNECTED, DISCONNECTED, BANNED]}
        quality_rating: {type: string, const: UNKNOWN}
        code_verification_status: {type: string, enum: [VERIFIED]}
        platform_type: {type: string, enum: [CLOUD_API]}
        throughput: {$ref: "#/components/schemas/CloudThroughput"}
        timezone_id: {type: string}
        webhook_configuration: {$ref: "#/components/schemas/CloudPhoneNumberWebhookConfiguration"}
    CloudPhoneNumberList:
      type: object
      required: [data]
      properties: {data: {type: array, items: {$ref: "#/components/schemas/CloudPhoneNumber"}}}
    CloudPhoneNumberWebhookConfiguration:
      type: object
      description: The callback URL. It is shown only to keys with the `webhooks` scope.
      properties: {phone_number: {type: string}}
    CloudReaction:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, reaction]
          properties:
            type: {type: string, const: reaction}
            reaction: {$ref: "#/components/schemas/CloudReactionContent"}
    CloudReactionContent:
      type: object
      required: [message_id]
      properties:
        message_id: {type: [string, integer], minLength: 1}
        emoji: {type: [string, integer, "null"], description: "Omit it, or pass an empty string, to remove the reaction."}
    CloudRead:
      type: object
      required: [status, message_id]
      properties:
        status: {type: string, const: read}
        message_id: {type: [string, integer], minLength: 1}
        typing_indicator: {type: [object, string, "null"], description: "If present, the account is also shown as typing."}
    CloudSendResponse:
      type: object
      required: [messaging_product, contacts, messages]
      properties:
        messaging_product: {type: string, const: whatsapp}
        contacts: {type: array, items: {$ref: "#/components/schemas/CloudSentContact"}}
        messages: {type: array, items: {$ref: "#/components/schemas/CloudSentMessage"}}
    CloudSentContact:
      type: object
      required: [input]
      properties:
        input: {type: string, description: The recipient as you sent it.}
        wa_id: {type: string, description: The number as WhatsApp stores it. Absent if it is unknown.}
        user_id: {type: string, pattern: "^[A-Z]{2}[.][0-9]+$"}
    CloudSentMessage:
      type: object
      required: [id]
      properties: {id: {type: string, pattern: "^wamid[.]"}}
    CloudSetUpRequest:
      type: object
      properties: {webhook_configuration: {anyOf: [{$ref: "#/components/schemas/CloudCallback"}, {type: "null"}]}}
    CloudSticker:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, sticker]
          properties:
            type: {type: string, const: sticker}
            sticker: {$ref: "#/components/schemas/CloudStickerContent"}
    CloudStickerContent:
      type: object
      description: Pass either `link` or `id`.
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: The ID of an uploaded or received file.}
    CloudSuccess:
      type: object
      required: [success]
      properties: {success: {type: boolean, const: true}}
    CloudTemplate:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, template]
          properties:
            type: {type: string, const: template}
            template: {$ref: "#/components/schemas/CloudTemplateContent"}
    CloudTemplateContent:
      type: object
      description: The `text` template. Its `body` component takes one text parameter.
      required: [name, components]
      properties:
        name: {type: string, const: text}
        components: {type: [array, string], items: {}}
    CloudTemplateList:
      type: object
      required: [data]
      properties:
        data: {type: array, items: {$ref: "#/components/schemas/CloudMessageTemplate"}}
        summary: {$ref: "#/components/schemas/CloudTemplateSummary"}
    CloudTemplateSummary:
      type: object
      properties:
        total_count: {type: integer}
        message_template_count: {type: integer}
        message_template_limit: {type: integer}
        are_translations_complete: {type: boolean}
    CloudThroughput:
      type: object
      properties:
        level: {type: string}
    CloudText:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [text]
          properties:
            type: {type: [string, "null"], enum: [text, "", null]}
            text: {$ref: "#/components/schemas/CloudTextContent"}
    CloudTextContent:
      type: object
      required: [body]
      properties:
        body: {type: [string, integer], minLength: 1}
        preview_url:
          description: "`true` adds a preview of the first link, if the account has the `link_previews` setting. Other values are ignored."
    CloudToken:
      type: object
      required: [app_id, application, is_valid, expires_at, scopes]
      properties:
        app_id: {type: string}
        application: {type: string}
        is_valid: {type: boolean}
        expires_at: {type: integer, description: "Unix time, or 0 if the key doesn't expire."}
        scopes: {type: array, items: {type: string}}
    CloudTokenResult:
      type: object
      required: [data]
      properties: {data: {$ref: "#/components/schemas/CloudToken"}}
    CloudUploadForm:
      type: object
      required: [file]
      properties:
        file: {type: string, format: binary}
        type: {type: string, description: The file's media type., example: image/png}
        messaging_product: {description: "Always `whatsapp`."}
    CloudUploadResult:
      type: object
      required: [id]
      properties: {id: {type: string, pattern: "^[0-9]{19,34}$"}}
    CloudVideo:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, video]
          properties:
            type: {type: string, const: video}
            video: {$ref: "#/components/schemas/CloudVideoContent"}
    CloudVideoContent:
      type: object
      description: Pass either `link` or `id`.
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: The ID of an uploaded or received file.}
        caption: {type: [string, integer, "null"]}
  responses:
    BadRequest:
      description: The request is invalid. `message` explains why.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/ErrorResponse"}
          example:
            error: true
            code: "INVALID_REQUEST"
            message: "state must be typing, recording or paused"
            retryable: false
            request_id: "P3WPA6SQRX-7"
    Unauthorized:
      description: The API key is missing or invalid.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Forbidden:
      description: >-
        The key lacks a scope, doesn't cover this account or is limited to certain chats, the account is suspended, or WhatsApp doesn't
        allow the action.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    SendForbidden:
      description: >-
        The recipient has opted out (`RECIPIENT_OPTED_OUT`), the key lacks a scope, doesn't cover this account or is limited to certain
        chats, the account is suspended (`ACCOUNT_SUSPENDED`), or WhatsApp doesn't allow the message.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    NotFound:
      description: The resource doesn't exist, or isn't available yet.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/ErrorResponse"}
          example:
            error: true
            code: "SESSION_NOT_FOUND"
            message: "Session not found"
            retryable: false
            request_id: "P3WPA6SQRX-6"
    Conflict:
      description: The current state of the account or resource doesn't allow this request.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/ErrorResponse"}
          example:
            error: true
            code: "SESSION_NOT_READY"
            message: "WhatsApp session not ready. Current state: QR_REQUIRED"
            retryable: false
            request_id: "P3WPA6SQRX-5"
    Gone:
      description: The resource has expired or was deleted.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    DownloadFailed:
      description: The file couldn't be downloaded from its URL. `retryable` says whether the cause is temporary.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    TooLarge:
      description: The body or the file is too large.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    UnsupportedMedia:
      description: The body is compressed, or the file is damaged or can't be converted to the requested type.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Rejected:
      description: WhatsApp rejected the request, or the `Idempotency-Key` was already used with a different body.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    RateLimited:
      description: A rate limit was reached. Retry after `Retry-After`.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    SendLimited:
      description: >-
        Nothing was sent because of the account's pace or a rate limit (`RATE_LIMITED`), the setting `new_chats_per_day` (`NEW_CHAT_LIMIT`),
        the account's storage limit (`ACCOUNT_STORAGE_FULL`), or a limit of WhatsApp (`REACHOUT_LOCKED`, `WHATSAPP_RATE_LIMITED`). Retry
        after `Retry-After`.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    OutboxLimited:
      description: >-
        The outbox is full (`OUTBOX_FULL`), the account's storage is full (`ACCOUNT_STORAGE_FULL`), or a rate limit was reached. Retry after
        `Retry-After`.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    InternalError:
      description: The request failed, and a retry is unlikely to help.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Unconfirmed:
      description: The credentials are deleted, but WhatsApp didn't confirm the logout. Check the phone's list of linked devices.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}, text/html: {schema: {type: string}}}
    Unavailable:
      description: The request had no effect. Retry after `Retry-After`.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}, text/html: {schema: {type: string}}}
    OutcomeUnknown:
      description: The request may or may not have taken effect. Retry it, with the same `Idempotency-Key` if it had one.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}, text/html: {schema: {type: string}}}
    ProxyError:
      description: >-
        A proxy in front of the nodes responded, usually with 502, 503 or 504. The body isn't the API's JSON. The request may have taken
        effect, so retry a message only with the same `Idempotency-Key`.
      content: {text/html: {schema: {type: string}}}
    BatchNotCounted:
      description: "`BATCH_NOT_COUNTED`: a batch is too large to count in time."
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}, text/html: {schema: {type: string}}}
    CloudRejected:
      description: The request failed. The error has the Cloud API's shape.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/CloudErrorResponse"}}, text/html: {schema: {type: string}}}
    CloudRetryLater:
      description: The request failed temporarily. Retry after `Retry-After`.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/CloudErrorResponse"}}, text/html: {schema: {type: string}}}
    CloudPathNotFound:
      description: The path doesn't start with a numeric ID, so it isn't a Cloud API route.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    CloudUnauthorized:
      description: The API key is missing or invalid. The error has the standard shape if the path doesn't start with a numeric ID.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content:
        application/json:
          schema: {anyOf: [{$ref: "#/components/schemas/CloudErrorResponse"}, {$ref: "#/components/schemas/ErrorResponse"}]}
    LegacyBadRequest:
      description: The request is invalid. `message` explains why.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/AnyErrorResponse"}}}
    LegacyNotFound:
      description: The resource doesn't exist, or isn't available yet.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/AnyErrorResponse"}}}
    LegacyConflict:
      description: The current state of the account or resource doesn't allow this request.
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/AnyErrorResponse"}}}
