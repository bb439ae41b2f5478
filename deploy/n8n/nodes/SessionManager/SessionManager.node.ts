import { NodeApiError, NodeConnectionTypes, NodeOperationError } from 'n8n-workflow';
import type { IExecuteFunctions, INodeExecutionData, INodeType, INodeTypeDescription } from 'n8n-workflow';

import { fields, operations } from './fields';
import { messageFields } from './messageFields';
import { run } from './operations';

export class SessionManager implements INodeType {
  description: INodeTypeDescription = {
    displayName: 'Session Manager',
    name: 'sessionManager',
    icon: { light: 'file:../../icons/session-manager.svg', dark: 'file:../../icons/session-manager.dark.svg' },
    group: ['output'],
    version: 1,
    subtitle: '={{ $parameter["operation"] + ": " + $parameter["resource"] }}',
    description: 'Send and read WhatsApp messages',
    defaults: { name: 'Session Manager' },
    usableAsTool: true,
    inputs: [NodeConnectionTypes.Main],
    outputs: [NodeConnectionTypes.Main],
    credentials: [{ name: 'sessionManagerApi', required: true }],
    properties: [...operations, ...fields, ...messageFields],
  };

  async execute(this: IExecuteFunctions): Promise<INodeExecutionData[][]> {
    const output: INodeExecutionData[] = [];
    for (const itemIndex of this.getInputData().keys()) {
      const pairedItem = { item: itemIndex };
      try {
        for (const result of await run(this, itemIndex)) output.push({ ...result, pairedItem });
      } catch (caught) {
        const isDescribed = caught instanceof NodeApiError || caught instanceof NodeOperationError;
        const error = isDescribed ? caught : new NodeOperationError(this.getNode(), caught as Error);
        error.context.itemIndex = itemIndex;
        if (!this.continueOnFail()) throw error;
        // n8n sends an item to the error output if its only field is error, and then adds the input's fields. It would drop them from an
        // item that has the property error.
        const { json, binary } = this.getInputData()[itemIndex];
        const kept = this.getNode().onError === 'continueErrorOutput' ? {} : json;
        output.push({ json: { ...kept, error: error.message }, binary, pairedItem });
      }
    }
    return [output];
  }
}
