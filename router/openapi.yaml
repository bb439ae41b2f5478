openapi: "3.1.0"
info:
  title: session-manager
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: >-
    Runs WhatsApp accounts. Any node takes any request. 503 with Retry-After means that nothing was done and the request may be repeated;
    502 and 504 that the outcome is unknown. A route that is not here is 404, and so is another method of one that is. A request whose head
    or body does not come as a whole is refused with 400, 408, 413 or 431.
servers: [{url: /}]
security: [{bearer: []}, {key: []}]
tags:
  - {name: accounts, description: "List, start, stop, configure and delete accounts."}
  - {name: linking, description: "Link an account to a phone with a QR code, a pairing code or a passkey."}
  - {name: messages, description: "Send, edit and delete messages, and download their files."}
  - {name: chats, description: "Read stored chats, and manage read receipts, typing, presence and calls."}
  - {name: groups, description: "Manage groups, their members and their invite links."}
  - {name: contacts, description: "Look up phone numbers, profiles and LIDs, and block people."}
  - {name: events, description: Receive events as a stream.}
  - {name: webhooks, description: Receive events as signed HTTP requests.}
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
      summary: All accounts, by cliente; with a key of all clientes
      parameters:
        - {name: state, in: query, description: Only those in this state, schema: {$ref: "#/components/schemas/AccountState"}}
        - {name: owner, in: query, description: Only those of this node, schema: {type: string}}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/PageCursor"}
      responses:
        "200":
          description: Accounts, in the order of their clientes
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AccountList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /session:
    get:
      operationId: getSession
      tags: [accounts]
      summary: One account, with what of it waits; begins nothing
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The account
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AccountDetails"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
    delete:
      operationId: deleteSession
      tags: [accounts]
      summary: Logs the account out, and deletes all that is stored of it but the number of its last event
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "204": {description: "It is being deleted. Where WhatsApp has not confirmed the logout, the header X-Session-Error says so"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /session/start:
    post:
      operationId: startSession
      tags: [accounts]
      summary: Starts an account that was stopped; any other one is left as it is, and one that there is not begins to be paired
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The account as it is then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Account"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /session/stop:
    post:
      operationId: stopSession
      tags: [accounts]
      summary: Stops the account until an order starts it, over restarts and at any node; idempotent. WhatsApp unlinks it at linked_until
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The account as it is then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Account"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /session/restart:
    post:
      operationId: restartSession
      tags: [accounts]
      summary: Begins the account's session anew, at once; ends a stop, a ban's and ERROR's rest; idempotent
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The account as it is then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Account"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /session/logout:
    post:
      operationId: logoutSession
      tags: [accounts]
      summary: Unlinks the account at WhatsApp, and deletes its credentials; webhooks and settings stay
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The account as it is then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Account"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "502": {$ref: "#/components/responses/Unconfirmed"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /session/settings:
    get:
      operationId: getSettings
      tags: [accounts]
      summary: What is set for an account, which need not exist otherwise
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The settings
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AccountSettings"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
    patch:
      operationId: changeSettings
      tags: [accounts]
      summary: Changes what is named, and leaves the rest; null stands for what the node does by itself
      description: The proxy counts from the next login on, and the device's name from the next pairing on.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdateSettingsRequest"}
            example: {"proxy": "socks5://user:password@proxy.example:1080", "mark_read": true}
      responses:
        "200":
          description: The settings as they are then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AccountSettings"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /presence:
    post:
      operationId: showPresence
      tags: [chats]
      summary: Shows the account online or offline, from now on and after each login
      description: An account is offline by default. While it is online, its phone does not notify its owner of messages.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PresenceRequest"}, example: {state: online}}}
      responses:
        "204": {description: It is shown so}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /chats/{chat}/presence:
    put:
      operationId: watchPresence
      tags: [chats]
      summary: Follows the presence of a person, 500 people at most, from now on and after each login
      description: The event chat.presence tells it while the account is online, and as far as that person's privacy settings let it.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          required: true
          description: A number with its country code, or a JID
          schema: {$ref: "#/components/schemas/PersonAddress"}
      responses:
        "204": {description: It is followed}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
    delete:
      operationId: unwatchPresence
      tags: [chats]
      summary: Ends that
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          required: true
          description: A number with its country code, or a JID
          schema: {$ref: "#/components/schemas/PersonAddress"}
      responses:
        "204": {description: It is not followed any more}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /qr-code:
    get:
      operationId: getQRCode
      tags: [legacy]
      summary: The QR code to be scanned
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/QRFormat"}
      responses:
        "200":
          description: The picture, in the form that was asked for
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
  /qr:
    get:
      operationId: getQR
      tags: [legacy]
      summary: The QR code with its state, and the seconds that it has left
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/QRFormat"}
      responses:
        "200":
          description: The picture, in the form that was asked for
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
  /session/qr:
    get:
      operationId: getSessionQR
      tags: [linking]
      summary: Get a QR code
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/QRFormat"}
      responses:
        "200":
          description: The picture, in the form that was asked for
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/QRCode"}}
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
  /pairing-code:
    post:
      operationId: makePairingCode
      tags: [linking]
      summary: A code that the phone's user types in, in place of scanning a QR code
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PairingCodeRequest"}, example: {phone: "5491100000001"}}}
      responses:
        "200":
          description: The code, and until when it can be used
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PairingCode"}
              example: {"code": "ABCD-EFGH", "expires_at": "2026-12-20T12:34:56.000Z"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /passkey:
    get:
      operationId: getPasskey
      tags: [linking]
      summary: What WhatsApp waits for, where it asks the account's owner for a passkey
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The stage of the pairing
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyStatus"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
    post:
      operationId: answerPasskey
      tags: [linking]
      summary: What the account's owner has signed on web.whatsapp.com
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyCredential"}}}
      responses:
        "200":
          description: The stage of the pairing then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyStatus"}}}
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
  /passkey/confirm:
    post:
      operationId: confirmPasskey
      tags: [linking]
      summary: The phone shows the code of the pairing; the device is linked then
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The stage of the pairing then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyStatus"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /send:
    post:
      operationId: send
      tags: [messages]
      summary: Sends a message; answers once WhatsApp has acknowledged it
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - name: Prefer
          in: header
          description: "wait=SECONDS: how long the message may wait for the account's pace"
          schema: {type: string}
          example: wait=10
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/SendRequest"}, example: {to: "5491100000001", message: hola}}
          multipart/form-data: {schema: {$ref: "#/components/schemas/SendFileForm"}}
      responses:
        "200":
          description: Sent
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
            X-Ignored-Fields: {$ref: "#/components/headers/IgnoredFields"}
          content:
            application/json: {schema: {$ref: "#/components/schemas/SendResult"}, example: {ok: true, message_id: "3EB0C4D1E2F3A4B5C6D7E8"}}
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
  /messages/{id}/reaction:
    post:
      operationId: react
      tags: [messages]
      summary: Reacts to a message
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The message's ID
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ReactionRequest"}, example: {chat: "5491100000001", emoji: "👍"}}}
      responses:
        "200":
          description: Sent
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/SendResult"}}}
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
  /messages/{id}:
    put:
      operationId: editMessage
      tags: [messages]
      summary: Gives an own message another text or caption, for 15 minutes after it was sent
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The message's ID
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/EditMessageRequest"}
            example: {"chat": "5491100000001", "message": "hola, Ana"}
      responses:
        "200":
          description: Sent
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/SendResult"}}}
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
    delete:
      operationId: revokeMessage
      tags: [messages]
      summary: Deletes a message for everyone, for 60 hours after it was sent
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The message's ID
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - name: chat
          in: query
          required: true
          description: A number with its country code, or a JID
          schema: {$ref: "#/components/schemas/Recipient"}
        - name: sender
          in: query
          description: Who wrote it; by default the account itself
          schema: {$ref: "#/components/schemas/PersonAddress"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      responses:
        "200":
          description: Sent
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/SendResult"}}}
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
  /messages/{id}/media:
    get:
      operationId: getMedia
      tags: [messages]
      summary: The file of a message
      description: >-
        WhatsApp keeps files for some 30 days. After that the account's phone is asked to upload the file again, for which it has to be
        online.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The message's ID
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
          example: "3EB0C4D1E2F3A4B5C6D7E8"
        - name: sender
          in: query
          description: Who wrote it, as two people may choose the same ID
          schema: {$ref: "#/components/schemas/PersonAddress"}
        - {name: chat, in: query, description: The chat that it is in, schema: {$ref: "#/components/schemas/ChatAddress"}}
        - {name: thumbnail, in: query, description: The small JPEG that came with the message, schema: {type: string, enum: ["1"]}}
        - name: download
          in: query
          description: Browsers store the file. Without this they show pictures, videos and audio
          schema: {type: string, enum: ["1"]}
      responses:
        "200":
          description: The file, of the type that its sender says
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, ETag: {description: Its SHA-256, schema: {type: string}}}
          content: {application/octet-stream: {schema: {type: string, format: binary}}, "*/*": {schema: {type: string, format: binary}}}
        "206": {description: The part of it that Range names}
        "304": {description: The caller has it}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/Gone"}
        "416": {description: It has no such part}
        "503": {$ref: "#/components/responses/Unavailable"}
  /chats/{chat}/read:
    post:
      operationId: markRead
      tags: [chats]
      summary: Marks messages of a chat as read
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          required: true
          description: A number with its country code, or a JID
          schema: {$ref: "#/components/schemas/ChatAddress"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/MarkReadRequest"}, example: {message_ids: ["3EB0C4D1E2F3A4B5C6D7E8"]}}
      responses:
        "204": {description: WhatsApp was told}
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
  /chats/{chat}/typing:
    post:
      operationId: showTyping
      tags: [chats]
      summary: Shows the people of a chat that the account is typing
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          required: true
          description: A number with its country code, or a JID
          schema: {$ref: "#/components/schemas/ChatAddress"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/TypingRequest"}, example: {state: typing}}}
      responses:
        "204": {description: WhatsApp was told}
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
  /contacts/{number}:
    get:
      operationId: getContact
      tags: [contacts]
      summary: Whether somebody has a number on WhatsApp, and who
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          required: true
          description: A number as people write it, with its country code, or a JID
          schema: {type: string, minLength: 1}
          example: "5491100000001"
      responses:
        "200":
          description: Who has it
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ContactLookup"}
              example:
                exists: true
                phone: "5491100000001"
                lid: "123456789012345@lid"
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
  /contacts/check:
    post:
      operationId: checkContacts
      tags: [contacts]
      summary: The same for up to 50 numbers
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/CheckContactsRequest"}, example: {numbers: ["+54 9 11 0000-0001", Eva]}}
      responses:
        "200":
          description: Who has each, in the order of the request
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ContactCheckResults"}}}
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
  /groups:
    get:
      operationId: listGroups
      tags: [groups]
      summary: The account's groups
      description: >-
        A page ends at limit groups or 5,000 members, whichever comes first, and may end before. All pages show the list as it was at as_of.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: next_cursor of the answer before
          schema: {type: string, pattern: "^([0-9]{1,20}(-[0-9]{1,20})?)?$"}
        - name: exclude
          in: query
          description: "participants: the list costs little, and role is null"
          schema: {type: string, enum: [participants]}
        - name: refresh
          in: query
          description: "true: asks WhatsApp again, for a first page. Else a list without known changes may be 5 minutes old"
          schema: {type: string, enum: ["true", "false"]}
      responses:
        "200":
          description: Groups, in the order of their JIDs
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
    post:
      operationId: createGroup
      tags: [groups]
      summary: Creates a group; repeated with its Idempotency-Key, it is created once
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
          description: The group, and what became of each person. Repeated under its key, it is the group as it is now
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/CreatedGroup"}}}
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
  /groups/{id}:
    get:
      operationId: getGroup
      tags: [groups]
      summary: One group, with its members
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "200":
          description: The group
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
    patch:
      operationId: changeGroup
      tags: [groups]
      summary: Changes what is set for a group
      description: Each field is a request to WhatsApp. If one is refused, applied names the fields that were changed before.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/UpdateGroupRequest"}, example: {subject: Order 4712}}}
      responses:
        "200":
          description: The group as it is then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}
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
  /groups/{id}/participants:
    post:
      operationId: changeMembers
      tags: [groups]
      summary: Adds, removes, promotes or demotes people
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/UpdateMembersRequest"}
            example: {"action": "add", "participants": ["5491100000001"], "invite": true}
      responses:
        "200":
          description: >-
            What became of each person, in the order of the request. Repeated under its key, nothing is changed again: whoever is not as it
            wanted them now is UNKNOWN
          headers:
            X-Request-Id: {$ref: "#/components/headers/RequestID"}
            Idempotent-Replayed: {$ref: "#/components/headers/IdempotentReplayed"}
          content: {application/json: {schema: {$ref: "#/components/schemas/MemberResults"}}}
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
  /groups/{id}/picture:
    get:
      operationId: getGroupPicture
      tags: [groups]
      summary: A group's picture
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
        - name: size
          in: query
          description: preview is small, full as large as WhatsApp has it
          schema: {type: string, enum: [preview, full], default: preview}
      responses:
        "200":
          description: Where it is
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ProfilePicture"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
    put:
      operationId: setGroupPicture
      tags: [groups]
      summary: Gives a group a picture
      description: A JPEG or PNG, which is cropped to a square and scaled to 640 pixels.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SetGroupPictureRequest"}
            example: {"file": {"url": "https://hub.example/logo.png"}}
          multipart/form-data: {schema: {$ref: "#/components/schemas/SetGroupPictureForm"}}
      responses:
        "200":
          description: The picture's id
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/PictureID"}}}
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
    delete:
      operationId: removeGroupPicture
      tags: [groups]
      summary: Removes a group's picture
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "204": {description: Done}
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
  /groups/{id}/invite:
    get:
      operationId: getGroupInvite
      tags: [groups]
      summary: A group's link
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "200":
          description: The link
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupInvite"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
    delete:
      operationId: revokeGroupInvite
      tags: [groups]
      summary: Revokes a group's link, and makes another
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "200":
          description: The new link
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupInvite"}}}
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
  /groups/{id}/requests:
    get:
      operationId: listJoinRequests
      tags: [groups]
      summary: Who asks to join a group
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "200":
          description: Who waits for an admin
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/PendingMemberList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
    post:
      operationId: decideJoinRequests
      tags: [groups]
      summary: Approves or rejects people who ask to join
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DecideJoinRequestsRequest"}
            example: {"action": "approve", "participants": ["5491100000001"]}
      responses:
        "200":
          description: What became of each person, in the order of the request
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/MemberResults"}}}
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
  /groups/{id}/leave:
    post:
      operationId: leaveGroup
      tags: [groups]
      summary: Leaves a group
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The group's JID
          schema: {$ref: "#/components/schemas/GroupID"}
          example: "120363000000000001@g.us"
      responses:
        "204": {description: Done}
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
  /groups/invite/{code}:
    get:
      operationId: previewGroup
      tags: [groups]
      summary: The group behind a link, without joining it
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: code
          in: path
          required: true
          description: "Of a link https://chat.whatsapp.com/CODE, or the whole link, percent-encoded"
          schema: {type: string, pattern: "^(https://chat[.]whatsapp[.]com/)?[A-Za-z0-9]{8,40}$"}
      responses:
        "200":
          description: The group, without its members
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}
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
  /groups/join:
    post:
      operationId: joinGroup
      tags: [groups]
      summary: Joins a group by its link
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/JoinGroupRequest"}
            example: {"code": "https://chat.whatsapp.com/AbCdEfGhIjKlMnOpQrStUv"}
      responses:
        "200":
          description: "requested: an admin has to let the account in"
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/JoinGroupResult"}}}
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
  /contacts:
    get:
      operationId: listContacts
      tags: [contacts]
      summary: "Who the account knows: its address book, and whoever has written"
      description: >-
        In the order of their addresses. With q, a page may end early, even without a contact: there are more as long as next_cursor is not
        null.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: q
          in: query
          description: Part of a name or a number; case and accents don't count
          schema: {type: string, maxLength: 100}
        - {$ref: "#/components/parameters/PageLimit"}
        - name: cursor
          in: query
          description: next_cursor of the answer before
          schema: {type: string, pattern: "^[0-9A-Za-z.:@_-]{0,200}$"}
      responses:
        "200":
          description: Contacts
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ContactList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /contacts/{number}/picture:
    get:
      operationId: getPicture
      tags: [contacts]
      summary: Somebody's picture
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          required: true
          description: A number as people write it, with its country code, or a JID
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
        - name: size
          in: query
          description: preview is small, full as large as WhatsApp has it
          schema: {type: string, enum: [preview, full], default: preview}
      responses:
        "200":
          description: Where it is
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ProfilePicture"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /contacts/{number}/about:
    get:
      operationId: getAbout
      tags: [contacts]
      summary: What somebody says about themselves
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          required: true
          description: A number as people write it, with its country code, or a JID
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      responses:
        "200":
          description: The text
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ContactAbout"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /contacts/{number}/block:
    put:
      operationId: block
      tags: [contacts]
      summary: Blocks somebody, who can no longer write to the account or call it
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          required: true
          description: A number as people write it, with its country code, or a JID
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      responses:
        "204": {description: Done}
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
    delete:
      operationId: unblock
      tags: [contacts]
      summary: Ends the block
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          required: true
          description: A number as people write it, with its country code, or a JID
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      responses:
        "204": {description: Done}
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
  /contacts/{number}/data:
    delete:
      operationId: forgetPerson
      tags: [contacts]
      summary: "Deletes what is stored of somebody: messages, files, names, and calls of webhooks"
      description: |
        It deletes the account's messages from and to the person, also those that the person wrote in groups, and what others' events say of
        the person. Encryption keys and WhatsApp's privacy tokens stay, as the person's next message could not be read without them. So do
        the idempotency keys of messages, the audit's entries, which name the number for 90 days, and the account's own texts to groups, for
        7
        days. Nodes drop the person's files within a day. Where there is much, the answer is 504, and the deletion goes on: repeat it until
        the answer is 204.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: number
          in: path
          required: true
          description: A number as people write it, with its country code, or a JID
          schema: {$ref: "#/components/schemas/PersonAddress"}
          example: "5491100000001"
      responses:
        "204": {description: Done}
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
  /blocklist:
    get:
      operationId: listBlocked
      tags: [contacts]
      summary: Whom the account has blocked
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: People
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Blocklist"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Rejected"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /lids:
    get:
      operationId: listLIDs
      tags: [contacts]
      summary: Numbers and LIDs that the account knows to belong together
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {name: phone, in: query, description: Answers with this number's LID alone, schema: {$ref: "#/components/schemas/PhoneNumber"}}
        - {$ref: "#/components/parameters/PageLimit"}
        - {name: cursor, in: query, description: next_cursor of the answer before, schema: {type: string, pattern: "^([lp][0-9]{1,20})?$"}}
      responses:
        "200":
          description: Pairs; with phone, one
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json: {schema: {anyOf: [{$ref: "#/components/schemas/LIDMappingList"}, {$ref: "#/components/schemas/LIDMapping"}]}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /lids/{lid}:
    get:
      operationId: getLID
      tags: [contacts]
      summary: The number behind a LID
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: lid
          in: path
          required: true
          description: A LID, with or without @lid
          schema: {type: string, pattern: "^[0-9]{1,20}(@lid)?$"}
          example: "123456789012345@lid"
      responses:
        "200":
          description: The pair; what the account does not know is null
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LIDMapping"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /calls/{id}/reject:
    post:
      operationId: rejectCall
      tags: [chats]
      summary: Rejects a call that rings
      description: Callers on WhatsApp Web ignore that. Their calls ring on, for up to 90 seconds.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: id
          in: path
          required: true
          description: The id of call.received
          schema: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
      responses:
        "204": {description: Done}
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
  /sends/{id}:
    get:
      operationId: getSend
      tags: [messages]
      summary: How far a message has got that was sent
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {name: id, in: path, required: true, description: message_id of the answer to /send, schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: Its state, and since when
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/SendStatus"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /chats:
    get:
      operationId: listChats
      tags: [chats]
      summary: The chats of an account, by their last message, the newest first
      description: >-
        As far back as events are kept. A page may have few chats, or none, while there is a next_cursor: a request reads a bounded part of
        the log.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/LogCursor"}
      responses:
        "200":
          description: Chats
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ChatList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /chats/{chat}/messages:
    get:
      operationId: listMessages
      tags: [chats]
      summary: The messages of a chat, incoming and sent, the newest first
      description: >-
        Each is the payload of its event, with what happened to it since. As far back as events are kept; a page may have few messages, or
        none, while there is a next_cursor.
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
        - name: chat
          in: path
          required: true
          description: A number with its country code, or a JID
          schema: {$ref: "#/components/schemas/ChatAddress"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/LogCursor"}
      responses:
        "200":
          description: Messages
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ChatMessageList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /events:
    get:
      operationId: streamEvents
      tags: [events]
      summary: Streams what happens to the cliente, or to all of them, as server-sent events
      parameters:
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
        - {name: Last-Event-ID, in: header, description: "The last id that came; the stream goes on from there", schema: {type: string}}
        - name: types
          in: query
          description: "Names of events, separated by commas; \"*\": all that come without being asked for"
          schema:
            type: string
            default: "*"
            pattern: "^(message|message[.](sent|ack|reaction|edited|revoked|undecryptable)|poll[.]vote|session[.](status|qr|passkey|restriction)|group[.](joined|left|participants|update|join_request)|call[.](received|ended)|chat[.]presence|[*])(,(message|message[.](sent|ack|reaction|edited|revoked|undecryptable)|poll[.]vote|session[.](status|qr|passkey|restriction)|group[.](joined|left|participants|update|join_request)|call[.](received|ended)|chat[.]presence|[*]))*$"
      responses:
        "200": {description: A stream without end, content: {text/event-stream: {schema: {$ref: "#/components/schemas/Event"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "410": {$ref: "#/components/responses/Gone"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /webhooks:
    get:
      operationId: listWebhooks
      tags: [webhooks]
      summary: The webhooks of a cliente, or those for every cliente
      parameters:
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/PageCursor"}
      responses:
        "200":
          description: Webhooks
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/WebhookList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
    post:
      operationId: createWebhook
      tags: [webhooks]
      summary: Create a webhook that receives each event at least once; only this response shows its secret
      parameters:
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CreateWebhookRequest"}
            example: {"url": "https://hub.example/events", "events": ["message"]}
      responses:
        "201":
          description: The webhook, with its secret
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /webhooks/{id}:
    get:
      operationId: getWebhook
      tags: [webhooks]
      summary: A webhook, without its secret
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: The webhook
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
    patch:
      operationId: changeWebhook
      tags: [webhooks]
      summary: Changes what is named; known to all nodes within a second
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/UpdateWebhookRequest"}, example: {enabled: false}}}
      responses:
        "200":
          description: The webhook as it is then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
    delete:
      operationId: deleteWebhook
      tags: [webhooks]
      summary: Deletes a webhook, and what waits for it
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "204": {description: It is gone}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /webhooks/{id}/test:
    post:
      operationId: testWebhook
      tags: [webhooks]
      summary: Posts an event named webhook.test, once, and says what came of it within 24 s, also where timeout_seconds is more
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: What came of it
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/WebhookTestResult"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /webhooks/{id}/rotate-secret:
    post:
      operationId: rotateWebhookSecret
      tags: [webhooks]
      summary: Makes a new secret and shows it, once; calls are signed with the former one too for a day
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: The webhook, with its new secret
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /webhooks/{id}/redrive:
    post:
      operationId: redriveWebhook
      tags: [webhooks]
      summary: Has the dead letters delivered once more
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: >-
            How many there are. If putting them back takes more than 3 s, it is the number so far, and the node goes on with the rest
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RedriveResult"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /webhooks/{id}/pause:
    post:
      operationId: pauseWebhook
      tags: [webhooks]
      summary: "Has events wait, until {\"paused\": false} is posted here or the webhook is enabled"
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/PauseWebhookRequest"}}}
      responses:
        "200":
          description: The webhook as it is then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /webhooks/{id}/deliveries:
    get:
      operationId: listDeadLetters
      tags: [webhooks]
      summary: Dead letters, which are events that are not tried any more, the latest first
      parameters:
        - {$ref: "#/components/parameters/WebhookID"}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
        - {name: state, in: query, schema: {type: string, enum: [dead]}}
        - {$ref: "#/components/parameters/PageLimit"}
        - {$ref: "#/components/parameters/PageCursor"}
      responses:
        "200":
          description: Dead letters
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetterList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /status:
    get:
      operationId: getStatus
      tags: [legacy]
      summary: State of the cliente's session; starts it where it is not running
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The state
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyStatus"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /connect:
    post:
      operationId: connect
      tags: [legacy]
      summary: Sees to it that the cliente's session is started, also after /disconnect
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The state then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyConnectResponse"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /disconnect:
    post:
      operationId: disconnect
      tags: [legacy]
      summary: Stops the cliente's session, as /session/stop does
      parameters:
        - {$ref: "#/components/parameters/AccountHeader"}
      responses:
        "200":
          description: The state then
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyConnectResponse"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/OutcomeUnknown"}
  /api/session-manager/sessions/{instance}:
    get:
      operationId: getHubSession
      tags: [legacy]
      summary: The session in the hub's words; creates none
      parameters:
        - {$ref: "#/components/parameters/HubInstance"}
      responses:
        "200":
          description: The session
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyHubSession"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/LegacyNotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/session-manager/sessions/{instance}/qr:
    post:
      operationId: getHubQR
      tags: [legacy]
      summary: The valid QR code, or a new one
      parameters:
        - {$ref: "#/components/parameters/HubInstance"}
      responses:
        "200":
          description: The picture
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
  /api/whatsapp/{cliente}/status:
    get:
      operationId: getFrontStatus
      tags: [legacy]
      summary: The state in the front-end's words
      parameters:
        - {name: cliente, in: path, required: true, schema: {$ref: "#/components/schemas/AccountID"}}
      responses:
        "200":
          description: The state
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LegacyFrontendStatus"}}}
        "400": {$ref: "#/components/responses/LegacyBadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /keys:
    get:
      operationId: listKeys
      tags: [operator]
      summary: API keys of the whole cluster by their names; those in a node's file are not listed
      parameters:
        - {$ref: "#/components/parameters/PageLimit"}
        - {name: cursor, in: query, description: next_cursor of the answer before, schema: {type: string}}
      responses:
        "200":
          description: The keys, without what they are
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/APIKeyList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
    post:
      operationId: createKey
      tags: [operator]
      summary: Makes an API key, which all nodes take at once; it is shown once
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CreateKeyRequest"}
            example: {"name": "shop", "clientes": "51,52", "scopes": "read,send"}
      responses:
        "201":
          description: The key, once, and what it is for
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/APIKey"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /keys/{name}:
    delete:
      operationId: deleteKey
      tags: [operator]
      summary: Revokes an API key of the cluster, at all nodes within a second
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1}}
      responses:
        "204": {description: It is revoked}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /audit:
    get:
      operationId: listActs
      tags: [operator]
      summary: Who has ordered what, the latest first; kept for 90 days
      parameters:
        - {$ref: "#/components/parameters/PageLimit"}
        - {name: cursor, in: query, description: next_cursor of the answer before, schema: {type: string}}
        - {$ref: "#/components/parameters/AccountOrAllHeader"}
      responses:
        "200":
          description: Acts
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AuditEntryList"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /owners/{cliente}:
    get:
      operationId: getOwner
      tags: [operator]
      summary: Who owns a cliente
      parameters:
        - {name: cliente, in: path, required: true, schema: {$ref: "#/components/schemas/AccountID"}}
      responses:
        "200":
          description: The owner, or null
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/AccountOwner"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /owners/{cliente}/target:
    put:
      operationId: moveCliente
      tags: [operator]
      summary: Moves the cliente to a node, above what the ring says, until it is taken back
      parameters:
        - {name: cliente, in: path, required: true, schema: {$ref: "#/components/schemas/AccountID"}}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MoveAccountRequest"}, example: {node: node2}}}
      responses:
        "200":
          description: The order is taken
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
    delete:
      operationId: leaveCliente
      tags: [operator]
      summary: Leaves the cliente to the ring again
      parameters:
        - {name: cliente, in: path, required: true, schema: {$ref: "#/components/schemas/AccountID"}}
      responses:
        "200":
          description: The order is taken
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CommandAccepted"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /drains/{node}:
    put:
      operationId: drainNode
      tags: [operator]
      summary: The node gives its clientes to others and takes none
      parameters:
        - {name: node, in: path, required: true, schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The order is taken
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CommandAccepted"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
    delete:
      operationId: undrainNode
      tags: [operator]
      summary: The node may have clientes again
      parameters:
        - {name: node, in: path, required: true, schema: {type: string, minLength: 1}}
      responses:
        "200":
          description: The order is taken
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CommandAccepted"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /cluster:
    get:
      operationId: getCluster
      tags: [operator]
      summary: Nodes, and what they own
      responses:
        "200":
          description: The cluster
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /metrics:
    get:
      operationId: getMetrics
      tags: [operator]
      summary: For Prometheus, with a key of the scope metrics or operator
      responses:
        "200": {description: Metrics, content: {text/plain: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /:
    get:
      operationId: showConsole
      tags: [console]
      summary: A page that shows the cluster and its accounts
      responses:
        "200": {description: The page, content: {text/html: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401":
          description: A valid API key is required. A browser gets the page, which asks for one
          content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}, text/html: {schema: {type: string}}}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /console.js:
    get:
      operationId: getScript
      tags: [console]
      summary: The script of that page
      security: []
      responses:
        "200": {description: It, content: {text/javascript: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /console.css:
    get:
      operationId: getStyle
      tags: [console]
      summary: The style of that page
      security: []
      responses:
        "200": {description: It, content: {text/css: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /console/{file}:
    get:
      operationId: getScriptPart
      tags: [console]
      summary: What the script of that page imports
      security: []
      parameters:
        - {name: file, in: path, required: true, schema: {type: string}, example: dom.js}
      responses:
        "200": {description: It, content: {text/javascript: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /docs:
    get:
      operationId: showDocs
      tags: [console]
      summary: This document as a page, where the requests can be tried
      security: []
      responses:
        "200": {description: The page, content: {text/html: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /docs/{file}:
    get:
      operationId: getDocsPart
      tags: [console]
      summary: What that page loads; compressed by gzip where it is large
      security: []
      parameters:
        - {name: file, in: path, required: true, schema: {type: string}, example: docs.js}
      responses:
        "200": {description: It, content: {text/javascript: {schema: {type: string}}, text/css: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /key:
    get:
      operationId: getKey
      tags: [authentication]
      summary: What the caller's own key allows, whichever scopes it has
      responses:
        "200":
          description: The key
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/CurrentKey"}
              example: {"name": "shop", "clientes": "51", "scopes": "read,send", "expires_at": null}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /openapi.yaml:
    get:
      operationId: getOpenAPI
      tags: [console]
      summary: This document
      responses:
        "200": {description: This document, content: {application/yaml: {schema: {type: object}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /health:
    get:
      operationId: getHealth
      tags: [probes]
      summary: This process answers; says whether WhatsApp can be reached
      security: []
      responses:
        "200":
          description: It does
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Health"}}}
  /livez:
    get:
      operationId: getLivez
      tags: [probes]
      summary: This process answers
      security: []
      responses:
        "200":
          description: It does
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Liveness"}}}
  /readyz:
    get:
      operationId: getReadyz
      tags: [probes]
      summary: Whether this node serves
      security: []
      responses:
        "200":
          description: It does
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Readiness"}}}
        "503": {$ref: "#/components/responses/Unavailable"}
  /{id}/messages:
    post:
      operationId: cloudMessages
      tags: [cloud-api]
      summary: Sends a message, or marks one as read
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CloudMessageRequest"}
            example: {"messaging_product": "whatsapp", "to": "5491100000001", "type": "text", "text": {"body": "hola"}}
      responses:
        "200":
          description: Sent, or marked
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
  /{id}/media:
    post:
      operationId: cloudUpload
      tags: [cloud-api]
      summary: Uploads a file, which messages then name by its ID for 30 days
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      requestBody:
        required: true
        content: {multipart/form-data: {schema: {$ref: "#/components/schemas/CloudUploadForm"}}}
      responses:
        "200":
          description: Uploaded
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
  /{id}/phone_numbers:
    get:
      operationId: cloudNumbers
      tags: [cloud-api]
      summary: The account, as the only phone number of its business account
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      responses:
        "200":
          description: The number
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudPhoneNumberList"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
  /{id}/message_templates:
    get:
      operationId: cloudTemplates
      tags: [cloud-api]
      summary: "The only template: a text"
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      responses:
        "200":
          description: The template
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudTemplateList"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
  /{id}/subscribed_apps:
    get:
      operationId: cloudApps
      tags: [cloud-api]
      summary: The product, as the only app
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      responses:
        "200":
          description: The app
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudAppList"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
    post:
      operationId: cloudSubscribe
      tags: [cloud-api]
      summary: Sets the account's callback, if the body names one
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/CloudCallback"}}}
      responses:
        "200":
          description: Done
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudSuccess"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
    delete:
      operationId: cloudUnsubscribe
      tags: [cloud-api]
      summary: Removes the account's callback
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      responses:
        "200":
          description: Done
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudSuccess"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
  /{id}:
    get:
      operationId: cloudGet
      tags: [cloud-api]
      summary: The account as a phone number; by the ID of a file, where its bytes are
      parameters:
        - {$ref: "#/components/parameters/CloudObjectID"}
      responses:
        "200":
          description: The number, or the file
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
    post:
      operationId: cloudSetUp
      tags: [cloud-api]
      summary: Sets the account's callback, if the body names one
      parameters:
        - {$ref: "#/components/parameters/CloudAccountID"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/CloudSetUpRequest"}}}
      responses:
        "200":
          description: Done
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudSuccess"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "404": {$ref: "#/components/responses/CloudPathNotFound"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
    delete:
      operationId: cloudDeleteFile
      tags: [cloud-api]
      summary: Deletes an uploaded file, or what is cached of a received one
      parameters:
        - {$ref: "#/components/parameters/CloudFileID"}
      responses:
        "200":
          description: Done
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
  /{id}/content:
    get:
      operationId: cloudContent
      tags: [cloud-api]
      summary: The bytes of a file
      parameters:
        - {$ref: "#/components/parameters/CloudFileID"}
      responses:
        "200":
          description: The file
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
  /debug_token:
    get:
      operationId: cloudToken
      tags: [cloud-api]
      summary: What the caller's key is good for
      parameters:
        - name: input_token
          in: query
          description: "The key to be judged: is_valid is false unless it is the caller's own"
          schema: {type: string}
      responses:
        "200":
          description: The key
          headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/CloudTokenResult"}}}
        "400": {$ref: "#/components/responses/CloudRejected"}
        "401": {$ref: "#/components/responses/CloudUnauthorized"}
        "403": {$ref: "#/components/responses/CloudRejected"}
        "429": {$ref: "#/components/responses/CloudRetryLater"}
        "503": {$ref: "#/components/responses/CloudRetryLater"}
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
  securitySchemes: {bearer: {type: http, scheme: bearer}, key: {type: apiKey, in: header, name: X-API-Key}}
  headers:
    IgnoredFields:
      description: The fields of the request that had no effect, separated by commas; up to 16 names
      schema: {type: string}
    IdempotentReplayed: {description: "The message was sent before, under the same key", schema: {type: string, enum: ["true"]}}
    RequestID:
      description: Names the request in logs; the caller's own, where it sent one
      required: true
      schema: {type: string, pattern: "^[!-~]{1,128}$"}
    RetryAfter: {description: Seconds to wait, required: true, schema: {type: integer, minimum: 1}}
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: The same key and body are sent once, however often they are asked for; an empty one is none
      schema: {type: string, pattern: "^[!-~]{0,255}$"}
    AccountHeader:
      name: X-Cliente-Id
      in: header
      description: Whose account
      schema: {$ref: "#/components/schemas/AccountIDString"}
      example: "51"
    AccountOrAllHeader:
      name: X-Cliente-Id
      in: header
      description: Whose; without it, and with a key of all clientes, all of them
      schema: {$ref: "#/components/schemas/AccountIDString"}
    HubInstance:
      name: instance
      in: path
      required: true
      schema: {type: string, pattern: "^sender_[1-9][0-9]{0,14}$"}
      example: sender_51
    WebhookID:
      name: id
      in: path
      required: true
      schema: {type: string, minLength: 1}
    QRFormat:
      name: format
      in: query
      description: "In place of Accept: the picture, or the code as text"
      schema: {type: string, enum: [png, raw]}
    CloudAccountID:
      name: id
      in: path
      required: true
      description: The cliente, for the phone number ID and the business account ID
      schema: {$ref: "#/components/schemas/AccountIDString"}
      example: "51"
    CloudFileID:
      name: id
      in: path
      required: true
      description: The ID of a file
      schema: {type: string, pattern: "^[1-9][0-9]{0,14}[09][0-9]{17}$"}
      example: "51900000000000000007"
    CloudObjectID:
      name: id
      in: path
      required: true
      description: The cliente, or the ID of a file
      schema: {type: string, pattern: "^[1-9][0-9]{0,14}([09][0-9]{17})?$"}
      example: "51"
    PageLimit:
      name: limit
      in: query
      schema: {type: integer, minimum: 1, maximum: 500, default: 50}
    PageCursor:
      name: cursor
      in: query
      description: next_cursor of the answer before
      schema: {type: string, pattern: "^[0-9]{0,18}$"}
    LogCursor:
      name: cursor
      in: query
      description: next_cursor of the answer before
      schema: {type: string, maxLength: 6000, pattern: "^[0-9A-Za-z_-]*$"}
  schemas:
    Account:
      type: object
      required: [cliente_id, state, phone, lid, name, owner, epoch, connected_at, last_error, restriction, desired]
      properties:
        cliente_id: {$ref: "#/components/schemas/AccountID"}
        state: {$ref: "#/components/schemas/AccountState"}
        phone: {type: [string, "null"], description: Digits, pattern: "^[0-9]+$"}
        lid: {type: [string, "null"]}
        name: {type: [string, "null"]}
        owner: {type: [string, "null"], description: The node that has it}
        epoch: {type: [string, "null"]}
        connected_at: {type: [string, "null"], format: date-time}
        last_error: {anyOf: [{$ref: "#/components/schemas/AccountError"}, {type: "null"}]}
        restriction: {anyOf: [{$ref: "#/components/schemas/AccountRestriction"}, {type: "null"}]}
        desired: {type: string, enum: [running, stopped]}
        last_phone: {type: string, pattern: "^[0-9]+$", description: "The number of an account that was unlinked, until it is linked again"}
        offline_since: {type: string, format: date-time, description: When an account that is linked and not connected was connected last}
        linked_until:
          type: string
          format: date-time
          description: WhatsApp unlinks the device then if it has not connected, and after 14 days in which the phone was offline
        label: {type: [string, "null"]}
    AccountDetails:
      allOf:
        - {$ref: "#/components/schemas/Account"}
        - type: object
          required: [pairing, queue, webhooks]
          properties:
            pairing: {$ref: "#/components/schemas/LinkingProgress"}
            queue: {$ref: "#/components/schemas/AccountQueue"}
            webhooks: {$ref: "#/components/schemas/AccountWebhookHealth"}
    AccountError:
      type: object
      required: [code, message]
      properties:
        code: {type: string}
        message: {type: string}
    AccountID: {type: integer, minimum: 1, maximum: 9007199254740991}
    AccountIDString: {type: string, description: "The same in a header: digits, 9007199254740991 at most", pattern: "^0*[1-9][0-9]{0,14}$"}
    AccountList:
      type: object
      required: [sessions, next_cursor]
      properties:
        sessions: {type: array, items: {$ref: "#/components/schemas/Account"}}
        next_cursor: {type: [string, "null"]}
    AccountOwner:
      type: object
      required: [cliente_id, owner, epoch, placement, vouched_by]
      properties:
        cliente_id: {$ref: "#/components/schemas/AccountID"}
        owner: {type: [string, "null"]}
        epoch: {type: [string, "null"]}
        placement: {type: [string, "null"], description: Where the ring has it}
        vouched_by: {type: [string, "null"], enum: [etcd, store, null]}
    AccountQueue:
      type: object
      description: Events that a webhook has not had, and sends that WhatsApp has not acknowledged; 10,000 stands for more, too
      required: [events, sends]
      properties:
        events: {type: integer, minimum: 0}
        sends: {type: integer, minimum: 0}
    AccountRestriction:
      type: object
      description: A ban or a lock for good, as far as is known; POST /session/restart lifts it here. One for a while is in last_error
      required: [code, reason, since]
      properties:
        code: {type: integer}
        reason: {type: string}
        since: {type: [string, "null"], format: date-time}
    AccountSettings:
      type: object
      required: [proxy, device_name, reject_calls, reject_calls_text, mark_read, send_pace_ms, history]
      properties:
        proxy: {type: [string, "null"], description: "The way to WhatsApp, without its password"}
        device_name: {type: [string, "null"]}
        reject_calls: {type: boolean}
        reject_calls_text: {type: string, description: "Sent to a caller who was rejected, once an hour at most. Empty: nothing is"}
        mark_read: {type: boolean}
        send_pace_ms: {type: integer, minimum: 0, maximum: 3600000}
        history: {type: string, enum: [none, recent]}
        label: {type: [string, "null"]}
    AccountState:
      type: string
      enum: [NOT_INITIALIZED, INITIALIZING, RECONNECTING, READY, QR_REQUIRED, AUTH_FAILURE, DISCONNECTED_RECOVERABLE, DISCONNECTED_LOGOUT,
        DISCONNECTED_BANNED, ERROR]
    AccountWebhookHealth:
      type: object
      description: Webhooks of this account that are disabled, and events that one was not given in the end; 10,000 stands for more, too
      required: [disabled, dead]
      properties:
        disabled: {type: integer, minimum: 0}
        dead: {type: integer, minimum: 0}
    AnyErrorResponse: {oneOf: [{$ref: "#/components/schemas/ErrorResponse"}, {$ref: "#/components/schemas/LegacyErrorResponse"}]}
    APIKey:
      type: object
      required: [name, clientes, scopes, expires_at, created_at, last_used_at]
      properties:
        name: {type: string}
        clientes: {type: string}
        scopes: {type: string}
        expires_at: {type: [string, "null"], format: date-time}
        created_at: {type: [string, "null"], format: date-time}
        last_used_at: {type: [string, "null"], format: date-time}
        key: {type: string, description: "Shown once, when it is made"}
        app_secret: {type: string, description: Likewise. It signs the webhooks that the key sets by the routes of the Cloud API}
        warning: {type: string, description: Why the key restricts nobody yet}
    APIKeyList:
      type: object
      required: [keys, next_cursor]
      properties:
        keys: {type: array, items: {$ref: "#/components/schemas/APIKey"}}
        next_cursor: {type: [string, "null"]}
    AppSecret:
      type: [string, "null"]
      minLength: 16
      maxLength: 256
      pattern: "^\\S(.*\\S)?$"
      description: "For format cloud: the app secret that the software has already; by default a new one"
    AuditEntry:
      type: object
      required: [id, at, key, from, method, path, status, request_id, node]
      properties:
        id: {type: string}
        at: {type: string, format: date-time}
        key: {type: string, description: Its name}
        from: {type: string}
        method: {type: string}
        path: {type: string}
        cliente_id: {type: integer}
        status: {type: integer}
        request_id: {type: string}
        node: {type: string}
    AuditEntryList:
      type: object
      required: [acts, next_cursor]
      properties:
        acts: {type: array, items: {$ref: "#/components/schemas/AuditEntry"}}
        next_cursor: {type: [string, "null"]}
    Base64URL: {type: string, pattern: "^([A-Za-z0-9_-]{4})*[A-Za-z0-9_-]{2,4}={0,2}$"}
    Blocklist:
      type: object
      required: [contacts]
      properties: {contacts: {type: array, items: {$ref: "#/components/schemas/Person"}}}
    CallbackData: {description: Repeated in message.sent and in each message.ack of this message, type: [string, "null"], maxLength: 512}
    Chat:
      type: object
      required: [chat, phone, lid, name, is_group, last_message, unread]
      properties:
        chat: {type: string, description: What /send takes}
        phone: {type: [string, "null"], description: "Digits; null for a group, and where the account does not know it"}
        lid: {type: [string, "null"]}
        name:
          type: [string, "null"]
          description: From the address book, else the person's own choice; a group's subject, where recent events name it
        is_group: {type: boolean}
        last_message: {$ref: "#/components/schemas/ChatMessage"}
        unread:
          type: integer
          minimum: 0
          description: >-
            Incoming messages after the last one that the account has sent or reacted to; 0 with the setting mark_read. Counted in its last
            2,000 events at least
    ChatAddress:
      type: string
      description: A number as people write it, with its country code, or the JID of a person or a group
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid|([0-9]{1,40}|[0-9]{1,20}-[0-9]{1,19})@g[.]us)$"
    ChatList:
      type: object
      required: [chats, next_cursor]
      properties:
        chats: {type: array, items: {$ref: "#/components/schemas/Chat"}}
        next_cursor: {type: [string, "null"]}
    ChatMessage:
      type: object
      description: The payload of the event message or message.sent, with what happened to it since
      required: [id, chat, from, from_me, phone, lid, name, is_group, text, caption, timestamp, edited, revoked, reactions, ack, ack_name]
      properties:
        id: {type: string, description: The message's ID.}
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        from: {type: string, description: The sender's JID.}
        from_me: {type: boolean, description: Whether the account sent the message.}
        account_phone: {type: string, description: "The account's own phone number, in digits."}
        phone:
          type: [string, "null"]
          description: The sender's number, or the recipient's if `from_me` is true. `null` if it is hidden, or if the recipient is a group.
        lid: {type: [string, "null"], description: "The same person's LID, or `null` if it is unknown."}
        name: {type: [string, "null"], description: "The sender's profile name, which the sender chooses."}
        is_group: {type: boolean, description: Whether the chat is a group.}
        timestamp: {type: string, format: date-time, description: When the message was sent.}
        offline: {type: boolean, description: Whether the message arrived late because the account was offline.}
        history: {type: boolean, description: "`true` if the message was imported from the phone's chat history during linking."}
        source:
          $ref: "#/components/schemas/MessageSource"
          description: Where the account's own message came from. Reactions, edits, deletions and votes made on the phone can lack it.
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
        album: {type: string, description: An ID that the items of one album share.}
        view_once: {type: boolean, description: "`true` for a view-once message."}
        forwarded: {type: boolean, description: "`true` if the message was forwarded."}
        forwarding_score: {type: integer, description: How many times the message has been forwarded.}
        type:
          type: string
          description: >-
            `text`, `image`, `video`, `audio`, `voice`, `document`, `sticker`, `location`, `contact`, `poll`, `unknown`, or WhatsApp's name
            for a less common type.
        choices: {$ref: "#/components/schemas/OfferedChoices", description: "The `choices` of the request that sent the message."}
        edited: {anyOf: [{$ref: "#/components/schemas/ChatMessageEdit"}, {type: "null"}]}
        revoked: {anyOf: [{$ref: "#/components/schemas/ChatMessageDeletion"}, {type: "null"}]}
        reactions: {type: array, description: The latest of each person, items: {$ref: "#/components/schemas/ChatMessageReaction"}}
        ack:
          type: [integer, "null"]
          minimum: -1
          maximum: 4
          description: How far an own message has got, as in message.ack; null for an incoming one
        ack_name: {type: [string, "null"], enum: [ERROR, PENDING, SERVER, DEVICE, READ, PLAYED, null]}
    ChatMessageDeletion:
      type: object
      description: Who has deleted it for everyone
      required: [from, timestamp]
      properties:
        from: {type: string}
        timestamp: {type: string, format: date-time}
    ChatMessageEdit:
      type: object
      description: The latest version
      required: [text, caption, timestamp]
      properties:
        text: {type: [string, "null"]}
        caption: {type: [string, "null"]}
        timestamp: {type: string, format: date-time}
    ChatMessageList:
      type: object
      required: [messages, next_cursor]
      properties:
        messages: {type: array, items: {$ref: "#/components/schemas/ChatMessage"}}
        next_cursor: {type: [string, "null"]}
    ChatMessageReaction:
      type: object
      required: [from, from_me, emoji, timestamp]
      properties:
        from: {type: string}
        from_me: {type: boolean}
        emoji: {type: string}
        timestamp: {type: string, format: date-time}
    CheckContactsRequest:
      type: object
      additionalProperties: false
      required: [numbers]
      properties:
        numbers:
          type: array
          minItems: 1
          maxItems: 50
          items: {anyOf: [{type: string}, {type: integer, minimum: 0, maximum: 999999999999999}]}
          description: Numbers as people write them, or JIDs
        default_country:
          type: [string, "null"]
          description: "Two letters: where numbers without a country code are from. Others need their + or 00 then"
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
        id: {type: string, minLength: 1, maxLength: 256}
        title:
          description: A text that is the title chooses the option, unless another has the same
          type: string
          minLength: 1
          maxLength: 256
          pattern: "\\S"
        description: {type: [string, "null"], maxLength: 256}
    Choices:
      description: The answers that the text or the file offers. A text that names one by its number or title gets a choice in its event
      type: object
      additionalProperties: false
      required: [kind, options]
      properties:
        kind: {type: string, enum: [buttons, list]}
        options: {type: array, minItems: 1, maxItems: 100, items: {$ref: "#/components/schemas/ChoiceOption"}}
    Cluster:
      type: object
      required: [nodes, ring]
      properties:
        nodes: {type: array, items: {$ref: "#/components/schemas/ClusterNode"}}
        ring: {type: object}
    ClusterNode:
      type: object
      required: [name, state, address, sessions, owned, vouched_by]
      properties:
        name: {type: string}
        state: {type: string, enum: [ready, resting, draining, drained]}
        address: {type: string}
        sessions: {type: integer, minimum: 0}
        owned: {type: integer, minimum: 0}
        vouched_by: {type: string}
    CommandAccepted:
      type: object
      required: [ok]
      properties: {ok: {type: boolean, const: true}}
    Contact:
      allOf:
        - {$ref: "#/components/schemas/Person"}
        - type: object
          required: [name, push_name, business_name]
          properties:
            name: {type: [string, "null"], description: In the account's address book}
            push_name: {type: [string, "null"], description: The person's own choice}
            business_name: {type: [string, "null"], description: As WhatsApp has verified it}
    ContactAbout:
      type: object
      required: [about, changed_at, hidden]
      properties:
        about: {type: [string, "null"]}
        changed_at: {type: [string, "null"], format: date-time}
        hidden: {type: boolean, description: The person shows it to others only}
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
          description: A vCard file of version 2.1, 3.0 or 4.0, with one card or several
          type: string
          pattern: "^[\uFEFF \t\r\n]*BEGIN:VCARD"
        name: {type: [string, "null"]}
    ContactCheckError:
      type: object
      required: [code, message]
      properties:
        code: {type: string}
        message: {type: string}
      description: "Why it was not looked up: INVALID_RECIPIENT is no number"
    ContactCheckResult:
      allOf:
        - {$ref: "#/components/schemas/ContactLookup"}
        - type: object
          required: [input]
          properties:
            input: {type: string, description: The number as it was asked for}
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
        next_cursor: {type: [string, "null"]}
    ContactLookup:
      type: object
      required: [exists, phone, lid, jid, business_name, username]
      properties:
        exists: {type: boolean}
        phone: {type: [string, "null"], description: "Digits as WhatsApp has them, which may be another national form of the number"}
        lid: {type: [string, "null"]}
        jid: {type: [string, "null"], description: What /send takes}
        business_name: {type: [string, "null"], description: As WhatsApp has verified it}
        username: {type: [string, "null"]}
    CreatedGroup:
      allOf:
        - {$ref: "#/components/schemas/Group"}
        - {type: object, required: [results], properties: {results: {$ref: "#/components/schemas/MemberResultList"}}}
    CreateGroupRequest:
      type: object
      additionalProperties: false
      required: [subject, participants]
      properties:
        subject: {type: string, minLength: 1, maxLength: 100}
        participants: {$ref: "#/components/schemas/ParticipantList"}
        description: {type: [string, "null"], maxLength: 2048}
        announce: {type: boolean}
        locked: {type: boolean}
        join_approval: {type: boolean}
        members_can_add: {type: boolean}
        disappearing_seconds: {type: integer, enum: [0, 86400, 604800, 7776000]}
        invite: {type: boolean, description: Sends an invitation to whoever can only be invited}
    CreateKeyRequest:
      type: object
      additionalProperties: false
      required: [name, clientes]
      if:
        required: [scopes]
        properties: {scopes: {anyOf: [{type: string, pattern: "operator"}, {type: array, items: {}, contains: {const: operator}}]}}
      then: {properties: {clientes: {const: "*"}}}
      properties:
        name: {type: string, pattern: "^[A-Za-z0-9._-]{1,64}$"}
        clientes:
          description: Numbers separated by commas, or "*"
          anyOf:
            - {type: array, minItems: 1, items: {$ref: "#/components/schemas/AccountID"}}
            - {type: string, pattern: "^([*]|[1-9][0-9]{0,14}(,[1-9][0-9]{0,14})*)$"}
        scopes:
          description: >-
            read,send,control,webhooks where it is missing. metrics is for GET /metrics alone; operator is for keys of all clientes
          anyOf:
            - {type: array, minItems: 1, items: {$ref: "#/components/schemas/Scope"}}
            - {type: string, pattern: "^(read|send|control|webhooks|operator|metrics)(,(read|send|control|webhooks|operator|metrics))*$"}
        expires_at: {description: Later than now, type: [string, "null"], format: date-time}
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
        events: {type: [array, "null"], minItems: 1, maxItems: 50, items: {$ref: "#/components/schemas/EventName"}}
        headers: {anyOf: [{$ref: "#/components/schemas/WebhookHeadersInput"}, {type: "null"}]}
        metadata: {anyOf: [{$ref: "#/components/schemas/WebhookMetadataInput"}, {type: "null"}]}
        ignore:
          type: [array, "null"]
          maxItems: 50
          items: {type: string, minLength: 1}
          description: Chats, or endings of chats such as "@g.us"
        signature: {type: [string, "null"], enum: [standard, github, none, null]}
        format:
          type: [string, "null"]
          enum: [event, hub, cloud, null]
          description: "cloud: the bodies of Meta's WhatsApp Cloud API, for software that was written for it"
        verify_token: {$ref: "#/components/schemas/VerifyToken"}
        secret: {$ref: "#/components/schemas/AppSecret"}
        media: {type: [string, "null"], enum: [link, null]}
        timeout_seconds: {$ref: "#/components/schemas/WebhookTimeout"}
        max_attempts: {$ref: "#/components/schemas/WebhookMaxAttempts"}
        user_id_in_from: {$ref: "#/components/schemas/UserIDInFrom"}
        enabled: {type: [boolean, "null"]}
        paused: {type: [boolean, "null"]}
        from:
          description: "The first event: now, a time, or its sequence"
          anyOf:
            - {type: string, enum: [now]}
            - {type: string, format: date-time}
            - {type: integer, minimum: 1, maximum: 9007199254740991}
            - {type: "null"}
    CurrentKey:
      type: object
      required: [name, clientes, scopes, expires_at]
      properties:
        name: {type: [string, "null"], description: "null: this port asks for no key, and allows everything"}
        clientes: {type: string, description: "Numbers separated by commas, or * for all accounts"}
        scopes: {type: string, description: Separated by commas}
        expires_at: {type: [string, "null"], format: date-time}
    DeadLetter:
      type: object
      required: [event_id, cliente_id, sequence, state, tries, status, reason, at]
      properties:
        event_id: {type: string}
        cliente_id: {$ref: "#/components/schemas/AccountID"}
        sequence: {type: integer}
        state: {type: string, const: dead}
        tries: {type: integer}
        status: {type: [integer, "null"]}
        reason: {type: string}
        at: {type: string, format: date-time}
    DeadLetterList:
      type: object
      required: [deliveries, next_cursor]
      properties:
        deliveries: {type: array, items: {$ref: "#/components/schemas/DeadLetter"}}
        next_cursor: {type: [string, "null"]}
    DecideJoinRequestsRequest:
      type: object
      additionalProperties: false
      required: [action, participants]
      properties:
        action: {type: string, enum: [approve, reject]}
        participants: {$ref: "#/components/schemas/ParticipantList"}
    EditMessageRequest:
      type: object
      additionalProperties: false
      required: [chat]
      properties:
        chat: {$ref: "#/components/schemas/Recipient"}
        message: {description: Of a text, type: string, minLength: 1, maxLength: 65536}
        caption: {description: Of a file, type: string, maxLength: 65536}
        mentions:
          $ref: "#/components/schemas/Mentions"
          description: Replaces the mentions. Without it, the message keeps those that the new text still has
      if: {required: [message]}
      then: {not: {required: [caption]}}
      else: {required: [caption]}
    ErrorResponse:
      type: object
      required: [error, code, message]
      properties:
        error: {type: boolean, const: true}
        code:
          type: string
          pattern: "^[A-Z_]+$"
          description: |
            For programs. A code never changes; new ones are added.
            - `BAD_REQUEST` (400): The request is no HTTP
            - `MISSING_HEADER` (400): `X-Cliente-Id` is missing
            - `INVALID_HEADER` (400): `X-Cliente-Id` is no positive integer
            - `INVALID_CLIENT_ID` (400): The account in the path is no positive integer
            - `INVALID_REQUEST` (400): A field, header or parameter is missing or wrong; `message` names it
            - `UNAUTHORIZED` (401): No valid API key
            - `FORBIDDEN` (403): The key lacks a scope, or isn't valid for this account
            - `HOST_NOT_ALLOWED` (403): A port without keys was called by a name that isn't in `--allowed-host`
            - `ORIGIN_NOT_ALLOWED` (403): A web page whose origin isn't in `--cors-origin` has called
            - `NOT_FOUND` (404): There is no such route
            - `METHOD_NOT_ALLOWED` (405): The route has other methods: see `Allow`
            - `REQUEST_TIMEOUT` (408): The request took more than 10 s to arrive, or an upload was too slow
            - `BODY_TOO_LARGE` (413): The body has more than 1 MiB, its file apart
            - `ENCODING_UNSUPPORTED` (415): The body is compressed
            - `HEADER_TOO_LARGE` (431): The headers have more than 16 KiB
            - `RATE_LIMITED` (429): More than `--rate-limit`, `send_pace_ms` or the daily checks of numbers allow
            - `TOO_MANY_CONNECTIONS` (503): One address has too many connections
            - `INTERNAL_ERROR` (500): A fault of the node; its log has the request's ID
            - `SESSION_NOT_FOUND` (404): No such account
            - `SESSION_NOT_READY` (409): The account can't do this in its state, which `message` names
            - `SESSION_STOPPED` (409): The account was stopped by an order
            - `SESSION_BUSY` (503): Too many requests of the account, or another order is under way
            - `OWNER_UNAVAILABLE` (503): No node owns the account yet, or its owner didn't answer
            - `OUTCOME_UNKNOWN` (504): It may have been done: repeat it, a message with the same `Idempotency-Key`
            - `NOT_OWNER` (421): Between nodes: ask the owner
            - `NOT_READY` (503): The node is starting, or can't serve now
            - `SERVER_BUSY` (503): The node does as much of this as it may
            - `NODE_FULL` (503): No room for another session (`--max-sessions`)
            - `TOO_MANY_UNPAIRED` (503): Too many accounts wait to be linked (`--max-unpaired`)
            - `ETCD_REFUSES` (503): etcd refuses writes
            - `STORE_UNAVAILABLE` (503): The database doesn't answer, is read-only or full
            - `STORE_FAILED` (503): The database failed a statement; the log has it
            - `ORDER_FAILED` (500): The order was not carried out
            - `LOGOUT_NOT_CONFIRMED` (502): The credentials are deleted, and WhatsApp hasn't confirmed the logout: see whether the phone lists the device
            - `SETTINGS_NOT_HEEDED` (504): The settings are stored, and not yet applied
            - `INVALID_SETTING` (400): A setting has no such value
            - `EVENTS_EXPIRED` (410): Events after `Last-Event-ID` are deleted, or were lost when an old copy of the store was put back
            - `QR_NOT_AVAILABLE` (404): The QR code is being made: ask again in a second
            - `QR_NOT_REQUIRED` (409): The account waits for no scan; `current_state` says why
            - `QR_GENERATION_FAILED` (500): There is no QR code; `message` says why
            - `SESSION_ALREADY_CONNECTED` (409): The account is linked already
            - `INVALID_PHONE` (400): No number for which WhatsApp makes a code
            - `PASSKEY_REQUIRED` (409): WhatsApp waits for a passkey: go on at `/passkey`
            - `PASSKEY_NOT_EXPECTED` (409): WhatsApp waits for no passkey
            - `PASSKEY_REFUSED` (422): WhatsApp refuses the signature
            - `PAIRING_EXPIRED` (410): The pairing has ended: begin it again
            - `INVALID_RECIPIENT` (400): Neither a number with its country code nor a JID
            - `TEXT_TOO_LONG` (400): The text has more than 65,536 characters
            - `NOT_DELIVERED_BY_WHATSAPP` (400): Buttons and lists: WhatsApp accepts them, and shows them to nobody
            - `MEDIA_TOO_LARGE` (413): The file is larger than nodes take (`--media-max`, 100 MB), or than WhatsApp does
            - `MEDIA_UNSUPPORTED` (415): The file is broken, or can't be sent as this type; `message` says why
            - `MEDIA_FETCH_FAILED` (424): The file could not be downloaded from its URL; not `retryable` if the cause is permanent
            - `UPLOAD_FAILED` (503): WhatsApp's media hosts don't take the file; nothing was sent
            - `MEDIA_BUSY` (503): Too many files are on their way at the node (`--media-space`), or its disk is full
            - `MEDIA_UNKNOWN` (404): The message is not known, is over 35 days old, or has no file, or no thumbnail
            - `MEDIA_GONE` (410): WhatsApp has deleted the file, after 30 days or less, and the phone doesn't have it, or isn't linked any more
            - `PHONE_AWAY` (503): WhatsApp has deleted the file, and the account or its phone isn't online to upload it again
            - `EDIT_WINDOW_CLOSED` (409): The message is older than 15 minutes
            - `DELETE_WINDOW_CLOSED` (409): The message is older than 60 hours, so it can't be deleted for everyone
            - `MESSAGE_DELETED` (409): The message has been deleted, so it can't be edited, deleted or reacted to
            - `NOT_ADMIN` (403): Only admins of the group may do this
            - `IDEMPOTENCY_KEY_REUSED` (422): The key stands for another message
            - `NOT_ON_WHATSAPP` (404): WhatsApp knows no such number, or LID
            - `GROUP_UNKNOWN` (404): WhatsApp knows no such group
            - `GROUP_CHANGED` (409): Somebody changed the group at the same time
            - `GROUP_FULL` (422): The group has as many members as WhatsApp allows
            - `INVITE_REVOKED` (410): The link to the group was revoked, or never was one
            - `PICTURE_NONE` (404): The person or group has no picture
            - `PICTURE_HIDDEN` (403): The person doesn't show it to this account
            - `CALL_UNKNOWN` (404): No such call rings
            - `RECIPIENT_REFUSED` (403): The recipient; a group that the account isn't in, or where only admins write
            - `REACHOUT_LOCKED` (429): The account may begin no chats before `until`
            - `WHATSAPP_RATE_LIMITED` (429): WhatsApp takes no more for now
            - `SEND_REFUSED` (422): Any other refusal of WhatsApp's; `whatsapp_code` has its number
            - `SEND_FAILED` (500): The message was not sent, or reached nobody
            - `WHATSAPP_UNAVAILABLE` (503): WhatsApp doesn't answer, or can't be reached
            - `INVALID_WEBHOOK` (400): A field of the webhook has no such value
            - `WEBHOOK_NOT_VERIFIED` (400): The webhook's `verify_token` is new, and its endpoint didn't echo the challenge; `message` says what it did
            - `WEBHOOK_NOT_FOUND` (404): No such webhook, for this key and account
            - `KEY_EXISTS` (409): There is an API key of this name
            - `ALREADY_EXPIRED` (409): `expires_at` is past
            - `KEY_NOT_FOUND` (404): No such API key in the cluster
            - `NODE_NOT_FOUND` (404): No such node in the cluster
            - `ORDER_NOT_TAKEN` (503): etcd didn't take the order
        message: {type: string, description: "For people: what is wrong, and what to do"}
        retryable:
          description: >-
            Nothing was carried out, and the same may succeed in a moment. After a 504 nobody knows; its message says how to repeat
          type: boolean
        request_id: {type: string}
        whatsapp_code: {type: integer}
        applied: {type: array, items: {type: string}, description: Fields that were changed before the one that was refused}
        until: {type: string, format: date-time}
    EventName:
      type: string
      description: "An event, or \"*\": all that come without being asked for"
      pattern: "^(message|message[.](sent|ack|reaction|edited|revoked|undecryptable)|poll[.]vote|session[.](status|qr|passkey|restriction)|group[.](joined|left|participants|update|join_request)|call[.](received|ended)|chat[.]presence|[*])$"
    FileData:
      type: object
      additionalProperties: false
      required: [data]
      properties:
        data:
          description: "Base64 in either alphabet, or a data: URL with base64. Padding and line breaks are optional"
          type: string
          pattern: "^(data:[A-Za-z0-9 ;=/.+_%-]{0,255};base64,)?([A-Za-z0-9+/_-]{4}[\\r\\n]*)*[A-Za-z0-9+/_-]{2,4}={0,2}[\\r\\n]*$"
        mimetype: {type: [string, "null"]}
        filename: {type: [string, "null"]}
    FileFromMediaID:
      type: object
      additionalProperties: false
      required: [media_id]
      properties:
        media_id: {description: Of a file that a route of the Cloud API's shape has named, type: string, pattern: "^[0-9]{19,34}$"}
        mimetype: {type: [string, "null"]}
        filename: {type: [string, "null"]}
    FileFromMessage:
      type: object
      additionalProperties: false
      required: [message_id]
      properties:
        message_id: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
        chat: {description: That it came with or went to, anyOf: [{$ref: "#/components/schemas/Recipient"}, {type: "null"}]}
        sender:
          description: Who wrote it; needed where others have used its ID too
          anyOf: [{$ref: "#/components/schemas/PersonAddress"}, {type: "null"}]
        mimetype: {type: [string, "null"]}
        filename: {type: [string, "null"]}
    FileSource: {anyOf: [{$ref: "#/components/schemas/FileURL"}, {$ref: "#/components/schemas/FileData"}]}
    FileURL:
      type: object
      additionalProperties: false
      required: [url]
      properties:
        url: {type: string, pattern: "^https?://"}
        mimetype: {type: [string, "null"]}
        filename: {type: [string, "null"]}
    Group:
      type: object
      required: [id, subject, description, owner, role, size, announce, locked, join_approval, members_can_add, disappearing_seconds,
        community, created_at, suspended]
      properties:
        id: {$ref: "#/components/schemas/GroupID"}
        subject: {type: string}
        description: {type: [string, "null"]}
        owner: {description: Who has created it, oneOf: [{$ref: "#/components/schemas/Person"}, {type: "null"}]}
        role:
          type: [string, "null"]
          description: The account's own; null where it is in none, or WhatsApp has not said
          enum: [member, admin, superadmin, null]
        size: {type: integer, minimum: 0, description: Members}
        announce: {type: boolean, description: Only admins write}
        locked: {type: boolean, description: Only admins change what is set here}
        join_approval: {type: boolean, description: An admin lets in whoever comes by the link}
        members_can_add: {type: boolean, description: "Members add people, too"}
        disappearing_seconds: {type: integer, minimum: 0, description: "How long messages last; 0: for good"}
        community: {type: [string, "null"], description: "The community's JID; the group's own id: it is a community"}
        created_at: {type: [string, "null"], format: date-time}
        suspended: {type: boolean, description: WhatsApp has closed the group}
        participants: {type: array, items: {$ref: "#/components/schemas/GroupMember"}}
    GroupID: {type: string, description: A group's JID, pattern: "^[0-9]{1,20}(-[0-9]{1,20})?@g[.]us$"}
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
        next_cursor: {type: [string, "null"]}
        complete:
          type: boolean
          description: >-
            false: there may be more groups. WhatsApp names 500 to some accounts that are in more; each can be asked for by its id
        as_of: {type: string, format: date-time}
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
          description: A code, or a whole link
          pattern: "^(https://chat[.]whatsapp[.]com/(invite/)?)?[A-Za-z0-9]{8,40}([?].*)?$"
    JoinGroupResult:
      type: object
      required: [id, state]
      properties:
        id: {type: string}
        state: {type: string, enum: [joined, requested]}
    LIDMapping:
      type: object
      required: [lid, phone]
      properties:
        lid: {type: [string, "null"]}
        phone: {type: [string, "null"], description: Digits}
    LIDMappingList:
      type: object
      required: [lids, next_cursor]
      properties:
        lids: {type: array, items: {$ref: "#/components/schemas/LIDMapping"}}
        next_cursor: {type: [string, "null"]}
    LinkingProgress:
      type: object
      required: [method, stage, expires_at]
      properties:
        method: {type: string, enum: [qr, code, passkey]}
        stage: {type: string, enum: [none, waiting, code, challenge, confirm]}
        expires_at: {type: [string, "null"], format: date-time}
    Liveness:
      type: object
      required: [status]
      properties: {status: {type: string, const: ok}}
    MarkReadRequest:
      type: object
      additionalProperties: false
      required: [message_ids]
      properties:
        message_ids: {type: array, minItems: 1, maxItems: 256, items: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}}
        sender: {$ref: "#/components/schemas/PersonAddress"}
    MemberInvitation:
      type: object
      description: "The person can only be invited. message_id: of the invitation that was sent"
      required: [message_id, expires_at]
      properties:
        message_id: {type: [string, "null"]}
        expires_at: {type: [string, "null"], format: date-time}
    MemberResult:
      type: object
      required: [phone, lid, ok, code, reason, invite]
      properties:
        phone: {type: [string, "null"]}
        lid: {type: [string, "null"]}
        ok: {type: boolean}
        code: {type: [integer, "null"], description: "WhatsApp's, for this person"}
        reason:
          type: [string, "null"]
          enum: [ALREADY_MEMBER, NOT_MEMBER, PRIVACY, LEFT_RECENTLY, NOT_ON_WHATSAPP, BANNED, FULL, REQUESTED, OWNER, UNKNOWN, null]
        invite: {anyOf: [{$ref: "#/components/schemas/MemberInvitation"}, {type: "null"}]}
    MemberResultList: {type: array, items: {$ref: "#/components/schemas/MemberResult"}}
    MemberResults:
      type: object
      required: [results]
      properties: {results: {$ref: "#/components/schemas/MemberResultList"}}
    Mentions:
      description: Numbers or JIDs of people, or all, for everybody in the group
      anyOf:
        - type: array
          maxItems: 1024
          items: {type: string, pattern: "^(all|(\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid)$"}
        - {type: string, enum: [all]}
        - {type: "null"}
    MoveAccountRequest:
      type: object
      required: [node]
      properties: {node: {type: string, minLength: 1}}
    NewPoll:
      type: object
      additionalProperties: false
      required: [name, options]
      properties:
        name: {type: string, minLength: 1, maxLength: 255}
        options: {type: array, minItems: 2, maxItems: 12, uniqueItems: true, items: {type: string, minLength: 1, maxLength: 100}}
        selectable:
          description: Most options that one person may choose; 0 is any number
          type: [integer, "null"]
          minimum: 0
          maximum: 12
        multiple: {description: The same as a selectable of 0, type: [boolean, "null"]}
    PairingCode:
      type: object
      required: [code, expires_at]
      properties:
        code: {type: string, pattern: "^[1-9A-Z]{4}-[1-9A-Z]{4}$"}
        expires_at: {type: string, format: date-time}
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
      description: WebAuthn's PublicKeyCredential, by its toJSON()
      required: [id, rawId, response]
      properties:
        id: {type: string, minLength: 1}
        rawId: {$ref: "#/components/schemas/Base64URL"}
        type: {type: string}
        response: {$ref: "#/components/schemas/PasskeyAssertion"}
    PasskeyStatus:
      type: object
      required: [stage, request, code, expires_at]
      properties:
        stage: {type: string, enum: [none, challenge, confirm]}
        request: {type: [object, "null"], description: "What is to be signed: WebAuthn's PublicKeyCredentialRequestOptions"}
        code: {type: [string, "null"], description: What the phone must show too}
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
        phone: {type: [string, "null"], description: "Digits; null where the account does not know the number"}
        lid: {type: [string, "null"]}
        jid: {type: string, description: What /send takes}
    PersonAddress:
      type: string
      description: A number as people write it, with its country code, or a JID
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid)$"
    PhoneNumber:
      type: string
      description: A phone's number with its country code, as people write it
      pattern: "^(\\+|00)?[1-9]([ ().-]{0,3}[0-9]){6,14}$"
    PictureID:
      type: object
      required: [id]
      properties: {id: {type: string}}
    PresenceRequest:
      type: object
      required: [state]
      properties: {state: {type: string, enum: [online, offline]}}
    ProfilePicture:
      type: object
      required: [url, id, expires_at]
      properties:
        url: {type: string, description: "At WhatsApp, without a key"}
        id: {type: string, description: Another picture has another id}
        expires_at: {type: [string, "null"], format: date-time}
    QRCode:
      type: object
      required: [qr, expires_at]
      properties:
        qr: {$ref: "#/components/schemas/QRImage"}
        expires_at: {type: string, format: date-time}
    QRImage: {type: string, description: A PNG as a data URL, pattern: "^data:image/png;base64,"}
    ReactionRequest:
      type: object
      additionalProperties: false
      required: [chat, emoji]
      properties:
        chat: {$ref: "#/components/schemas/Recipient"}
        emoji: {description: Empty takes a reaction back, type: string}
        sender: {$ref: "#/components/schemas/PersonAddress"}
    Readiness:
      type: object
      required: [status, node]
      properties:
        status: {type: string, const: ready}
        node: {type: string}
        message: {type: string}
    Recipient:
      description: A number with its country code, as people write it, or a JID of a person or a group
      type: [string, integer]
      pattern: "^((\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid|([0-9]{1,40}|[0-9]{1,20}-[0-9]{1,19})@g[.]us)$"
      minimum: 10000
      maximum: 999999999999999
    RedriveResult:
      type: object
      required: [redriven]
      properties: {redriven: {type: integer, minimum: 0}}
    ReplyTarget:
      description: A message's ID, or what is known of the message
      anyOf: [{type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}, {$ref: "#/components/schemas/ReplyToMessage"}, {type: "null"}]
    ReplyToMessage:
      type: object
      additionalProperties: false
      required: [id]
      properties:
        id: {type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}
        sender: {$ref: "#/components/schemas/PersonAddress"}
        text: {type: [string, "null"]}
    Scope: {type: string, enum: [read, send, control, webhooks, operator, metrics]}
    SendContactsRequest:
      type: object
      additionalProperties: false
      required: [to, type, contacts]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: contact}
        contacts:
          type: array
          minItems: 1
          maxItems: 100
          items: {anyOf: [{$ref: "#/components/schemas/ContactCardFields"}, {$ref: "#/components/schemas/ContactCardVCard"}]}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: {description: For how long the recipient sees that it is being typed, type: [number, "null"], minimum: 0, maximum: 10000}
        expires_in_seconds:
          type: [integer, "null"]
          description: After which it disappears; by default as the chat is set
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
    SendFileForm:
      description: A file as a part of a form. The other fields are those of fileMessage; reply_to and mentions may be JSON
      type: object
      additionalProperties: false
      required: [to, type, file]
      properties:
        to: {$ref: "#/components/schemas/ChatAddress"}
        type: {type: string, enum: [image, video, document, sticker, audio, voice]}
        file: {type: string, format: binary, minLength: 1}
        caption: {description: "Only for image, video and document", type: string}
        mimetype: {type: string}
        filename: {type: string}
        reply_to: {anyOf: [{type: string, pattern: "^[A-Za-z0-9-]{1,128}$"}, {$ref: "#/components/schemas/ReplyToMessage"}]}
        mentions:
          type: array
          maxItems: 1024
          items: {type: string, pattern: "^(all|(\\+|00)?[1-9]([ ().-]{0,3}[0-9]){4,14}(@(c[.]us|s[.]whatsapp[.]net))?|[0-9]{1,20}@lid)$"}
        typing_ms: {type: integer, minimum: 0, maximum: 10000}
        expires_in_seconds: {type: integer, enum: [0, 86400, 604800, 7776000]}
        callback_data: {type: string, maxLength: 512}
        choices: {$ref: "#/components/schemas/Choices"}
      if: {properties: {type: {enum: [sticker, audio, voice]}}}
      then: {properties: {caption: {maxLength: 0}}}
    SendFileRequest:
      type: object
      additionalProperties: false
      required: [to, type, file]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, enum: [image, video, document, sticker, audio, voice]}
        file:
          description: >-
            url, data as base64, or message_id or media_id, whose file goes out once more; up to 100 MB (--media-max). A received file
            requires the scope read
          anyOf:
            - {$ref: "#/components/schemas/FileURL"}
            - {$ref: "#/components/schemas/FileData"}
            - {$ref: "#/components/schemas/FileFromMessage"}
            - {$ref: "#/components/schemas/FileFromMediaID"}
        caption: {type: [string, "null"]}
        mimetype:
          description: Of a document. Without it, or with a default such as application/octet-stream, the extension and the content decide
          type: [string, "null"]
        filename: {description: Of a document. A missing or wrong extension is corrected, type: [string, "null"]}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: {type: [number, "null"], minimum: 0, maximum: 10000}
        expires_in_seconds: {type: [integer, "null"], enum: [0, 86400, 604800, 7776000, null]}
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        choices: {anyOf: [{$ref: "#/components/schemas/Choices"}, {type: "null"}]}
      if: {properties: {type: {enum: [sticker, audio, voice]}}}
      then: {properties: {caption: {maxLength: 0}}}
    SendLocationRequest:
      type: object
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
        typing_ms: {description: For how long the recipient sees that it is being typed, type: [number, "null"], minimum: 0, maximum: 10000}
        expires_in_seconds:
          type: [integer, "null"]
          description: After which it disappears; by default as the chat is set
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
    SendPollRequest:
      type: object
      additionalProperties: false
      required: [to, type, poll]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: string, const: poll}
        poll: {$ref: "#/components/schemas/NewPoll"}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: {description: For how long the recipient sees that it is being typed, type: [number, "null"], minimum: 0, maximum: 10000}
        expires_in_seconds:
          type: [integer, "null"]
          description: After which it disappears; by default as the chat is set
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
    SendRequest:
      anyOf:
        - {$ref: "#/components/schemas/SendTextRequest"}
        - {$ref: "#/components/schemas/SendFileRequest"}
        - {$ref: "#/components/schemas/SendLocationRequest"}
        - {$ref: "#/components/schemas/SendContactsRequest"}
        - {$ref: "#/components/schemas/SendPollRequest"}
    SendResult:
      description: What the first release knew is answered with ok and message_id alone
      type: object
      required: [ok, message_id]
      properties:
        ok: {type: boolean, const: true}
        message_id: {type: string}
        timestamp: {type: string, format: date-time}
        chat: {description: A JID that a message can be sent to, type: [string, "null"]}
        phone: {type: [string, "null"]}
        lid: {type: [string, "null"]}
    SendStatus:
      type: object
      required: [message_id, state, at]
      properties:
        message_id: {type: string}
        state: {type: string, enum: [pending, sent, delivered, read, played, failed, unknown]}
        at: {type: [string, "null"], format: date-time}
    SendTextRequest:
      type: object
      description: A cliente_id may be there too, if it is that of X-Cliente-Id
      required: [to, message]
      properties:
        to: {$ref: "#/components/schemas/Recipient"}
        type: {type: [string, "null"], enum: [text, null]}
        message: {type: string, minLength: 1, maxLength: 65536}
        reply_to: {$ref: "#/components/schemas/ReplyTarget"}
        mentions: {$ref: "#/components/schemas/Mentions"}
        typing_ms: {description: For how long the recipient sees that it is being typed, type: [number, "null"], minimum: 0, maximum: 10000}
        expires_in_seconds:
          type: [integer, "null"]
          description: After which it disappears; by default as the chat is set
          enum: [0, 86400, 604800, 7776000, null]
        callback_data: {$ref: "#/components/schemas/CallbackData"}
        choices: {anyOf: [{$ref: "#/components/schemas/Choices"}, {type: "null"}]}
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
      properties: {state: {type: string, enum: [typing, recording, paused]}}
    UpdateGroupRequest:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        subject: {type: string, minLength: 1, maxLength: 100}
        description: {type: [string, "null"], maxLength: 2048}
        announce: {type: boolean}
        locked: {type: boolean}
        join_approval: {type: boolean}
        members_can_add: {type: boolean}
        disappearing_seconds: {type: integer, enum: [0, 86400, 604800, 7776000]}
    UpdateMembersRequest:
      type: object
      additionalProperties: false
      required: [action, participants]
      if: {required: [invite]}
      then: {properties: {action: {const: add}}}
      properties:
        action: {type: string, enum: [add, remove, promote, demote]}
        participants: {$ref: "#/components/schemas/ParticipantList"}
        invite: {type: boolean, description: "With add: sends an invitation to whoever can only be invited"}
    UpdateSettingsRequest:
      type: object
      additionalProperties: false
      properties:
        proxy:
          type: [string, "null"]
          description: "socks5:// or http://, with USER:PASSWORD@ if need be"
          pattern: "^((socks5h?|http)://([^\\s/?#]+@)?([^\\s/?#@:\\[\\]]+|\\[[0-9A-Fa-f:.]+\\]):(6553[0-5]|655[0-2][0-9]|65[0-4][0-9]{2}|6[0-4][0-9]{3}|[1-5][0-9]{4}|[1-9][0-9]{0,3})/?)?$"
        device_name: {type: [string, "null"], pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]{0,50}$"}
        reject_calls: {type: [boolean, "null"]}
        reject_calls_text: {type: [string, "null"], maxLength: 4096}
        mark_read: {type: [boolean, "null"]}
        send_pace_ms: {type: [integer, "null"], minimum: 0, maximum: 3600000}
        history: {type: [string, "null"], enum: [none, recent, null]}
        label: {type: [string, "null"], pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]{0,100}$"}
    UpdateWebhookRequest:
      type: object
      additionalProperties: false
      properties:
        url: {$ref: "#/components/schemas/WebhookURL"}
        events: {type: [array, "null"], minItems: 1, maxItems: 50, items: {$ref: "#/components/schemas/EventName"}}
        headers: {anyOf: [{$ref: "#/components/schemas/WebhookHeadersInput"}, {type: "null"}]}
        metadata: {anyOf: [{$ref: "#/components/schemas/WebhookMetadataInput"}, {type: "null"}]}
        ignore:
          type: [array, "null"]
          maxItems: 50
          items: {type: string, minLength: 1}
          description: Chats, or endings of chats such as "@g.us"
        signature: {type: [string, "null"], enum: [standard, github, none, null]}
        format:
          type: [string, "null"]
          enum: [event, hub, null]
          description: A webhook of format cloud keeps it, and no other one gets it
        verify_token: {$ref: "#/components/schemas/VerifyToken"}
        secret: {$ref: "#/components/schemas/AppSecret"}
        media: {type: [string, "null"], enum: [link, null]}
        timeout_seconds: {$ref: "#/components/schemas/WebhookTimeout"}
        max_attempts: {$ref: "#/components/schemas/WebhookMaxAttempts"}
        user_id_in_from: {$ref: "#/components/schemas/UserIDInFrom"}
        enabled: {type: [boolean, "null"]}
        paused: {type: [boolean, "null"]}
    UserIDInFrom:
      type: [boolean, "null"]
      description: "For format cloud: put the user_id in from, wa_id and recipient_id when the phone number is hidden"
    VerifyToken:
      type: [string, "null"]
      maxLength: 1024
      description: >-
        For format cloud: the endpoint gets a GET with it, and has to answer hub.challenge within 10 s, before the webhook is stored
    Webhook:
      type: object
      required: [id, cliente_id, url, events, headers, metadata, ignore, signature, format, media, timeout_seconds, enabled, paused, reason,
        created_at, failing_since, last_answer, waiting, dead]
      properties:
        id: {type: string}
        cliente_id: {type: [integer, "null"]}
        url: {type: string, format: uri}
        events: {type: array, items: {type: string}}
        headers: {type: object, additionalProperties: {type: string}}
        metadata: {type: object, additionalProperties: {type: string}}
        ignore: {type: array, items: {type: string}}
        signature: {type: string, enum: [standard, github, none]}
        format: {type: string, enum: [event, hub, cloud]}
        media: {type: string, enum: [link]}
        timeout_seconds: {$ref: "#/components/schemas/WebhookTimeout"}
        max_attempts: {$ref: "#/components/schemas/WebhookMaxAttempts"}
        user_id_in_from: {$ref: "#/components/schemas/UserIDInFrom"}
        enabled: {type: boolean}
        paused: {type: boolean}
        reason: {type: [string, "null"], description: "Why it is not enabled, where nobody has asked for that"}
        created_at: {type: string, format: date-time}
        failing_since:
          description: "Since when the endpoint accepts nothing; null: it accepted the last event"
          oneOf: [{type: string, format: date-time}, {type: "null"}]
        last_answer: {type: [string, "null"], description: "Why it fails, such as: it answered 404"}
        waiting: {type: integer, description: "Events that it has not received; beyond 10,000 an estimate"}
        dead: {type: integer, description: "Dead letters; 10,000 stands for more, too"}
        secret: {type: string, description: "Shown once, when it is made"}
        former_secret_ends: {type: string, format: date-time}
    WebhookHeadersInput:
      type: object
      maxProperties: 50
      propertyNames: {pattern: "^[!#$%&'*+.^_`|~0-9A-Za-z-]+$"}
      additionalProperties: {type: [string, "null"], maxLength: 1024, pattern: "^[^\\x00-\\x08\\x0a-\\x1f\\x7f]*$"}
    WebhookList:
      type: object
      required: [webhooks, next_cursor]
      properties:
        webhooks: {type: array, items: {$ref: "#/components/schemas/Webhook"}}
        next_cursor: {type: [string, "null"]}
    WebhookMaxAttempts:
      type: [integer, "null"]
      minimum: 0
      maximum: 100
      description: "The most calls for one event, not counting those that can't connect or get a 503; 0 or absent: 15"
    WebhookMetadataInput:
      type: object
      description: Repeated in each event
      maxProperties: 50
      propertyNames: {maxLength: 256}
      additionalProperties: {type: [string, "null"], maxLength: 1024}
    WebhookTestResult:
      type: object
      required: [ok, status, message, duration_ms]
      properties:
        ok: {type: boolean}
        status: {type: [integer, "null"]}
        message: {type: [string, "null"]}
        duration_ms: {type: integer}
    WebhookTimeout:
      type: [integer, "null"]
      minimum: 0
      maximum: 60
      description: "How long the endpoint has to answer; 0: as long as the nodes allow, which is 15 s by default"
    WebhookURL:
      type: string
      description: With a public address unless the nodes allow others
      pattern: "^https?://([^\\s/?#]+@)?([^\\s/?#@:\\[\\]]+|\\[[0-9A-Fa-f:.]+\\])(:(6553[0-5]|655[0-2][0-9]|65[0-4][0-9]{2}|6[0-4][0-9]{3}|[1-5][0-9]{4}|[1-9][0-9]{0,3}))?([/?#].*)?$"
    Event:
      description: >-
        An event, as a webhook or a stream delivers it. Check `event` to find the type of `payload`. Later releases add event names and
        fields, so ignore those that you don't know.
      oneOf:
        - {$ref: "#/components/schemas/IncomingMessageEvent"}
        - {$ref: "#/components/schemas/MessageSentEvent"}
        - {$ref: "#/components/schemas/MessageAckEvent"}
        - {$ref: "#/components/schemas/MessageReactionEvent"}
        - {$ref: "#/components/schemas/MessageEditedEvent"}
        - {$ref: "#/components/schemas/MessageRevokedEvent"}
        - {$ref: "#/components/schemas/MessageUndecryptableEvent"}
        - {$ref: "#/components/schemas/PollVoteEvent"}
        - {$ref: "#/components/schemas/SessionStatusEvent"}
        - {$ref: "#/components/schemas/SessionQrEvent"}
        - {$ref: "#/components/schemas/SessionPasskeyEvent"}
        - {$ref: "#/components/schemas/SessionRestrictionEvent"}
        - {$ref: "#/components/schemas/GroupJoinedEvent"}
        - {$ref: "#/components/schemas/GroupLeftEvent"}
        - {$ref: "#/components/schemas/GroupParticipantsEvent"}
        - {$ref: "#/components/schemas/GroupUpdateEvent"}
        - {$ref: "#/components/schemas/GroupJoinRequestEvent"}
        - {$ref: "#/components/schemas/CallReceivedEvent"}
        - {$ref: "#/components/schemas/CallEndedEvent"}
        - {$ref: "#/components/schemas/ChatPresenceEvent"}
        - {$ref: "#/components/schemas/WebhookTestEvent"}
        - {$ref: "#/components/schemas/UnknownEvent"}
      discriminator:
        propertyName: event
        mapping:
          message: "#/components/schemas/IncomingMessageEvent"
          message.sent: "#/components/schemas/MessageSentEvent"
          message.ack: "#/components/schemas/MessageAckEvent"
          message.reaction: "#/components/schemas/MessageReactionEvent"
          message.edited: "#/components/schemas/MessageEditedEvent"
          message.revoked: "#/components/schemas/MessageRevokedEvent"
          message.undecryptable: "#/components/schemas/MessageUndecryptableEvent"
          poll.vote: "#/components/schemas/PollVoteEvent"
          session.status: "#/components/schemas/SessionStatusEvent"
          session.qr: "#/components/schemas/SessionQrEvent"
          session.passkey: "#/components/schemas/SessionPasskeyEvent"
          session.restriction: "#/components/schemas/SessionRestrictionEvent"
          group.joined: "#/components/schemas/GroupJoinedEvent"
          group.left: "#/components/schemas/GroupLeftEvent"
          group.participants: "#/components/schemas/GroupParticipantsEvent"
          group.update: "#/components/schemas/GroupUpdateEvent"
          group.join_request: "#/components/schemas/GroupJoinRequestEvent"
          call.received: "#/components/schemas/CallReceivedEvent"
          call.ended: "#/components/schemas/CallEndedEvent"
          chat.presence: "#/components/schemas/ChatPresenceEvent"
          webhook.test: "#/components/schemas/WebhookTestEvent"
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
        channel posts produce no event.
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
    MessageSentEvent:
      description: >-
        The account sent a message, through the API or from its phone. For a message sent through the API, this event also means that
        WhatsApp has accepted it.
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
        A message that the account sent was delivered, read, played or rejected. Receipts are merged: a message gets an event only when it
        reaches a higher level, so levels can be skipped, and a group message gets one event per level, not one per member. Receipts that
        arrive just before a node crashes can be lost.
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
    MessageUndecryptableEvent:
      description: >-
        A message arrived that can't be decrypted. The node asks the sender's phone to resend it. If that succeeds, a `message` event with
        the same `id` follows.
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
        event.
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
            kind: "locked"
            active: true
            code: 403
            reason: "403: WhatsApp has locked this account: see what the phone says; once that is over, POST /session/restart pairs it again"
            until: null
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
    GroupUpdateEvent:
      description: A group's subject, description or settings changed. Only the fields that changed are present.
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
                enum: [message, message.sent, message.ack, message.reaction, message.edited, message.revoked, message.undecryptable,
                  poll.vote, session.status, session.qr, session.passkey, session.restriction, group.joined, group.left, group.participants,
                  group.update, group.join_request, call.received, call.ended, chat.presence, webhook.test]
            payload: {$ref: "#/components/schemas/EventData"}
    MessageHeader:
      description: The fields of every event about a message, except `message.ack`.
      type: object
      required: [id, chat, from, from_me, account_phone, phone, lid, name, is_group, timestamp, offline]
      properties:
        id: {type: string, description: The message's ID.}
        chat: {type: string, description: "The chat's JID: the other person, or the group."}
        from: {type: string, description: The sender's JID.}
        from_me: {type: boolean, description: Whether the account is the sender.}
        account_phone: {type: string, description: "The account's own phone number, in digits."}
        phone:
          type: [string, "null"]
          description: The sender's number, or the recipient's if `from_me` is true. `null` if it is hidden, or if the recipient is a group.
        lid: {type: [string, "null"], description: "The same person's LID, or `null` if it is unknown."}
        name: {type: [string, "null"], description: "The sender's profile name, which the sender chooses."}
        is_group: {type: boolean, description: Whether the chat is a group.}
        timestamp: {type: string, format: date-time, description: When the message was sent.}
        offline: {type: boolean, description: Whether the message arrived late because the account was offline.}
        history: {type: boolean, description: "`true` if the message was imported from the phone's chat history during linking."}
        source:
          $ref: "#/components/schemas/MessageSource"
          description: Where the account's own message came from. Reactions, edits, deletions and votes made on the phone can lack it.
        callback_data: {type: string, description: "The `callback_data` of the request that sent the message."}
        reason: {type: string, description: "Why the content is missing, in words."}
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
        album: {type: string, description: An ID that the items of one album share.}
        view_once: {type: boolean, description: "`true` for a view-once message."}
        forwarded: {type: boolean, description: "`true` if the message was forwarded."}
        forwarding_score: {type: integer, description: How many times the message has been forwarded.}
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
    MessageAckPayload:
      description: The delivery status of a message that the account sent.
      type: object
      required: [id, chat, account_phone, phone, lid, is_group, ack, ack_name, by, timestamp]
      properties:
        id: {type: string, description: "The message's ID, as `POST /send` returned it."}
        chat: {type: string, description: The chat's JID.}
        account_phone: {type: string, description: "The account's own phone number, in digits."}
        phone: {type: [string, "null"], description: "The recipient's number. `null` if it is hidden, or for a group."}
        lid: {type: [string, "null"], description: "The recipient's LID. `null` if it is unknown, or for a group."}
        is_group: {type: boolean, description: Whether the chat is a group.}
        ack: {type: integer, description: "The level: -1 rejected, 1 accepted by WhatsApp, 2 delivered, 3 read, 4 played."}
        ack_name: {$ref: "#/components/schemas/AckName", description: "The level's name, in the same order. `PENDING` (0) is reserved."}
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
    MessageRevokedPayload:
      description: The deletion of a message.
      allOf:
        - {$ref: "#/components/schemas/MessageHeader"}
        - {$ref: "#/components/schemas/EmptyMessageContent"}
        - type: object
          required: [refers_to]
          properties: {refers_to: {$ref: "#/components/schemas/QuotedMessage", description: The message that was deleted.}}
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
    CallEndedReason: {description: Why a call stopped ringing., type: string, enum: [missed, answered, rejected]}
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
        voice: {type: boolean, description: "`true` for a voice note."}
        view_once: {type: boolean, description: "`true` for a view-once file."}
        thumbnail: {type: boolean, description: "`true` if you can get a JPEG preview by adding `thumbnail=1` to the query of `url`."}
    MessageLocation:
      description: A place on the map. For a live location, only the first position is reported.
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
        offset: {type: integer, description: How many options in earlier messages share this numbering.}
        follows: {type: string, description: The ID of the last of those messages.}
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
        code: {type: string, description: "The text that a `copy` button copies."}
    MessageForm:
      description: A completed form.
      type: object
      required: [name, response_json]
      properties:
        name: {type: string, description: WhatsApp's name for the kind of form.}
        response_json: {type: string, description: "The answers, exactly as sent. They may not be valid JSON."}
    MessageOrder:
      description: A cart. WhatsApp doesn't include the items in the message.
      type: object
      required: [id, title, item_count]
      properties:
        id: {type: string, description: The order's ID.}
        title: {type: string, description: The order's title.}
        item_count: {type: integer, description: The number of items.}
        amount: {type: number, description: "The amount in whole currency units, such as 12.99."}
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
      description: What the first release answered with on some of its routes
      type: object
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
        cliente_id: {$ref: "#/components/schemas/AccountID"}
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
        cliente_id: {$ref: "#/components/schemas/AccountID"}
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
      description: link or id
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: "Of POST /{id}/media, or of a received file"}
        voice: {type: [boolean, string, integer, "null"], description: "A voice note; without it, that is any recording in Ogg Opus"}
    CloudCallback:
      type: object
      properties:
        override_callback_uri:
          anyOf:
            - {$ref: "#/components/schemas/WebhookURL"}
            - {type: [string, "null"], enum: ["", null], description: "It is removed, or left as it is"}
        verify_token: {type: [string, integer, "null"], description: Has the URL's server repeat a challenge first}
    CloudContacts:
      allOf:
        - {$ref: "#/components/schemas/CloudEnvelope"}
        - type: object
          required: [type, contacts]
          properties:
            type: {type: string, const: contacts}
            contacts:
              type: array
              minItems: 1
              maxItems: 100
              items: {type: object, description: "name, phones, emails, urls, addresses, org, birthday, as at Meta"}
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
      description: link or id
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: "Of POST /{id}/media, or of a received file"}
        caption: {type: [string, integer, "null"]}
        filename: {type: [string, integer, "null"]}
    CloudEnvelope:
      type: object
      properties:
        to:
          type: [string, integer, "null"]
          description: A number as people write it, with its country code, or a group's JID
          example: "5491100000001"
        recipient: {type: [string, integer, "null"], description: A user_id. It counts where to is missing}
        context: {description: "{message_id}: the message that is quoted, if the log has it"}
        biz_opaque_callback_data: {type: [string, integer, "null"], maxLength: 512, description: Is repeated in each status of the message}
    CloudError:
      type: object
      required: [message, type, code, error_data, is_transient, fbtrace_id]
      properties:
        message: {type: string}
        type: {type: string, const: OAuthException}
        code: {type: integer, description: "As at Meta: router/README.md lists them"}
        error_subcode: {type: integer}
        error_data: {$ref: "#/components/schemas/CloudErrorData"}
        is_transient: {type: boolean}
        fbtrace_id: {type: string, description: X-Request-Id}
    CloudErrorData:
      type: object
      required: [messaging_product, details]
      properties:
        messaging_product: {type: string, const: whatsapp}
        details: {type: string}
        until: {type: string, format: date-time, description: "With code 131048: when the account may start new chats again"}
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
        url: {type: string, description: Needs the same key}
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
      description: link or id
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: "Of POST /{id}/media, or of a received file"}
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
      required: [type, action]
      properties:
        type: {type: string, enum: [button, list, cta_url]}
        action: {type: [object, string]}
      description: Goes out as a text that numbers the answers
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
        components: {type: array, items: {type: object}}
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
        throughput: {type: object}
        timezone_id: {type: string}
        webhook_configuration: {$ref: "#/components/schemas/CloudPhoneNumberWebhookConfiguration"}
    CloudPhoneNumberList:
      type: object
      required: [data]
      properties: {data: {type: array, items: {$ref: "#/components/schemas/CloudPhoneNumber"}}}
    CloudPhoneNumberWebhookConfiguration:
      type: object
      description: The callback, for keys with the scope `webhooks`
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
        emoji: {type: [string, integer, "null"], description: "Empty, or none: it is taken back"}
    CloudRead:
      type: object
      required: [status, message_id]
      properties:
        status: {type: string, const: read}
        message_id: {type: [string, integer], minLength: 1}
        typing_indicator: {type: [object, string, "null"], description: "Shows that the account is typing, too"}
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
        input: {type: string, description: The recipient as the request has it}
        wa_id: {type: string, description: "The number as WhatsApp has it; missing where it is not known"}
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
      description: link or id
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: "Of POST /{id}/media, or of a received file"}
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
      required: [name, components]
      properties:
        name: {type: string, const: text}
        components: {type: [array, string], items: {}}
      description: One text parameter, in the component body
    CloudTemplateList:
      type: object
      required: [data]
      properties:
        data: {type: array, items: {$ref: "#/components/schemas/CloudMessageTemplate"}}
        summary: {type: object}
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
      properties: {body: {type: [string, integer], minLength: 1}}
    CloudToken:
      type: object
      required: [app_id, application, is_valid, expires_at, scopes]
      properties:
        app_id: {type: string}
        application: {type: string}
        is_valid: {type: boolean}
        expires_at: {type: integer, description: "Unix time; 0: never"}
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
        type: {type: string, description: Its media type, example: image/png}
        messaging_product: {description: whatsapp}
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
      description: link or id
      properties:
        link: {type: [string, "null"], pattern: "^https?://"}
        id: {type: [string, integer, "null"], description: "Of POST /{id}/media, or of a received file"}
        caption: {type: [string, integer, "null"]}
  responses:
    BadRequest:
      description: The request is wrong, and why
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Unauthorized:
      description: A valid API key is required
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Forbidden:
      description: The API key is not for this cliente, or lacks a scope; or the recipient does not want the message
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    NotFound:
      description: There is no such thing
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Conflict:
      description: Not in this state
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Gone:
      description: "What it is about is over: begin again"
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    DownloadFailed:
      description: The file could not be downloaded from its URL; retryable says whether the cause is temporary
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    TooLarge:
      description: The body is too large
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    UnsupportedMedia:
      description: The body is compressed
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Rejected:
      description: WhatsApp refuses it, or the key stands for another body
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    RateLimited:
      description: Too much at once
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    InternalError:
      description: It was not carried out, and a repetition will probably not help
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Unconfirmed:
      description: It was carried out here, and WhatsApp has not confirmed it
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    Unavailable:
      description: "Nothing was carried out: repeat it after Retry-After"
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    OutcomeUnknown:
      description: "Nobody knows whether it was carried out: repeat it, a send with the same Idempotency-Key"
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    CloudRejected:
      description: Refused, as Meta does it
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/CloudErrorResponse"}}}
    CloudRetryLater:
      description: Refused, and may succeed after Retry-After
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}, Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/CloudErrorResponse"}}}
    CloudPathNotFound:
      description: "The path does not begin with a number: it is none of these"
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/ErrorResponse"}}}
    CloudUnauthorized:
      description: No valid API key; in the product's own form if the path does not begin with a number
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content:
        application/json:
          schema: {anyOf: [{$ref: "#/components/schemas/CloudErrorResponse"}, {$ref: "#/components/schemas/ErrorResponse"}]}
    LegacyBadRequest:
      description: The request is wrong, and why
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/AnyErrorResponse"}}}
    LegacyNotFound:
      description: There is no such thing
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/AnyErrorResponse"}}}
    LegacyConflict:
      description: Not in this state
      headers: {X-Request-Id: {$ref: "#/components/headers/RequestID"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/AnyErrorResponse"}}}
