import { createHash } from 'node:crypto';

import { NodeOperationError } from 'n8n-workflow';
import type { IDataObject, IExecuteFunctions } from 'n8n-workflow';

import { segment } from '../../shared/client';

/** Item reads the node's parameters for one input item. An expression can return any type, whatever the parameter declares. */
export class Item {
  constructor(
    readonly context: IExecuteFunctions,
    readonly index: number,
  ) {}

  value(name: string): unknown {
    return this.context.getNodeParameter(name, this.index, '');
  }

  /** flag returns true for a switch that is on, and otherwise undefined, which leaves its field out of a request. */
  flag(name: string): true | undefined {
    return this.value(name) === true || undefined;
  }

  /** optional returns a parameter as text. Phone numbers from spreadsheets and models are often numbers. */
  optional(name: string): string {
    const value = this.value(name) ?? '';
    if (typeof value === 'object') throw this.invalid(`The parameter "${name}" must be text, not an object or a list`);
    return String(value);
  }

  required(name: string): string {
    const text = this.optional(name);
    if (text.trim() === '') throw this.invalid(`The parameter "${name}" is empty`);
    return text;
  }

  number(name: string): number {
    const value = Number(this.required(name));
    if (!Number.isFinite(value)) throw this.invalid(`The parameter "${name}" must be a number`);
    return value;
  }

  segment(name: string): string {
    return segment(this.context, this.required(name).trim());
  }

  invalid(message: string): NodeOperationError {
    return new NodeOperationError(this.context.getNode(), message, { itemIndex: this.index });
  }

  /**
   * idempotencyKey identifies this item in this run of the node, so that n8n's Retry On Fail doesn't repeat a message. Execution IDs are
   * counters, hence the instance and the workflow.
   */
  idempotencyKey(body: IDataObject): string {
    const { context, index } = this;
    const node = context.getNode();
    const run: unknown = context.getWorkflowDataProxy(index).$thisRunIndex;
    const parts = [context.getInstanceId(), context.getWorkflow().id, context.getExecutionId(), node.id, node.name, run, index];
    // An agent can call a tool several times within one run.
    if (node.type.endsWith('Tool')) parts.push(body);
    return 'n8n-' + createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 40);
  }
}
