// Compiles only if the types of the one-file client agree with those that are generated from the OpenAPI document.
import type { IncomingMessageEvent, MessageBurstEvent, SendRequest } from './generated/index.js'
import { Client, type Fields, type IncomingEvent, type OutgoingMessage, verifyWebhook } from './session-manager.js'

type Fits<A extends B, B> = [A, B]
type DocumentedEvent = IncomingMessageEvent | MessageBurstEvent

/** The names of all fields, such as "file.url". Assignability alone would overlook a missing optional field. */
type Paths<T> = T extends (infer Item)[] ? Paths<Item>
  : T extends object ? { [Name in keyof T & string]: Name | `${Name}.${Paths<T[Name]>}` }[keyof T & string]
  : never
type Difference<A, B> = Exclude<Paths<A>, Paths<B>> | Exclude<Paths<B>, Paths<A>>

export type Checks = [
  Fits<OutgoingMessage, SendRequest>,
  Fits<SendRequest, OutgoingMessage>,
  Fits<Difference<OutgoingMessage, SendRequest>, never>,
  Fits<DocumentedEvent, IncomingEvent>,
  Fits<IncomingEvent['payload'], DocumentedEvent['payload']>,
  Fits<Difference<IncomingEvent['payload'], DocumentedEvent['payload']>, never>,
]

export async function mistakesDoNotCompile(client: Client<OutgoingMessage>): Promise<void> {
  // @ts-expect-error The field is called message.
  await client.send({ to: '1', text: 'Hello' })
  // @ts-expect-error An image needs a file.
  await client.send({ to: '1', type: 'image' })
}

export async function untypedCodeCompiles(message: object, fields: Fields): Promise<unknown> {
  await new Client('').send(message)
  await new Client('').send(fields)
  return verifyWebhook('', {}, '').payload.anything
}
