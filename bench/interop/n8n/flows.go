package n8n

import (
	"crypto/rand"
	"strings"
)

const (
	credentialType = "sessionManagerApi"
	triggerName    = "Trigger"
	failureName    = "Fail"
	replyPrefix    = "You wrote: "
)

// flow is an n8n workflow, in the form that the editor saves.
type flow struct {
	Name        string             `json:"name"`
	Nodes       []object           `json:"nodes"`
	Connections map[string]outputs `json:"connections"` // by the name of the source node
	Settings    object             `json:"settings"`

	credential string // ID of the credential for our nodes
}

// outputs lists the targets of each output of a node.
type outputs struct {
	Main [][]object `json:"main"`
}

// credentialWith returns a credential for the load balancer and the test's account.
func (f *fixture) credentialWith(key string) object {
	data := object{"url": f.api, "apiKey": key, "account": accountID.String()}
	return object{"name": "Session Manager", "type": credentialType, "data": data}
}

// newFlow returns a flow whose trigger outputs each incoming message with its file.
func (f *fixture) newFlow() *flow {
	w := &flow{Name: "Flow " + rand.Text(), Connections: map[string]outputs{}, Settings: object{"executionOrder": "v1"},
		credential: f.credential}
	w.add(triggerName, packageName+".sessionManagerTrigger", object{"options": object{"downloadFile": true}})["webhookId"] = rand.Text()
	return w
}

// add adds a node and returns it. Each node is below the previous one, because n8n runs parallel branches from top to bottom.
func (w *flow) add(name, nodeType string, parameters object) object {
	node := object{"id": rand.Text(), "name": name, "type": nodeType, "typeVersion": 1, "position": []int{0, 200 * len(w.Nodes)},
		"parameters": parameters}
	if strings.HasPrefix(nodeType, packageName) {
		node["credentials"] = object{credentialType: object{"id": w.credential, "name": "Session Manager"}}
	}
	w.Nodes = append(w.Nodes, node)
	return node
}

// addAction adds our action node. The action is a resource and an operation, such as "message.send".
func (w *flow) addAction(name, action string, parameters object) {
	parameters["resource"], parameters["operation"], _ = strings.Cut(action, ".")
	w.add(name, packageName+".sessionManager", parameters)
}

// connect passes the items of one output of a node to another node.
func (w *flow) connect(from string, output int, to string) {
	main := w.Connections[from].Main
	for len(main) <= output {
		main = append(main, []object{})
	}
	main[output] = append(main[output], object{"node": to, "type": "main", "index": 0})
	w.Connections[from] = outputs{main}
}

// echoFlow returns a flow that replies to a document with the same file, and to a text with replyPrefix and the same text.
func (f *fixture) echoFlow() *flow {
	w := f.newFlow()
	w.add("Is a document", "n8n-nodes-base.if", object{
		"conditions": object{"string": []object{{"value1": "={{ $json.type }}", "value2": "document"}}},
	})
	w.addAction("Reply with the file", "message.reply", object{"messageType": "file"})
	w.addAction("Reply with the text", "message.reply", object{"messageType": "text", "text": "=" + replyPrefix + "{{ $json.text }}"})
	w.connect(triggerName, 0, "Is a document")
	w.connect("Is a document", 0, "Reply with the file")
	w.connect("Is a document", 1, "Reply with the text")
	return w
}

// failingFlow returns an echoFlow that fails after its reply.
func (f *fixture) failingFlow() *flow {
	w := f.echoFlow()
	w.add(failureName, "n8n-nodes-base.stopAndError", object{"errorMessage": "This flow fails on purpose."})
	w.connect("Reply with the file", 0, failureName)
	w.connect("Reply with the text", 0, failureName)
	return w
}
