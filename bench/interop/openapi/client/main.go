// Command client pairs an account by a code and sends a text. oapi-codegen has made all that it calls of the OpenAPI document, so that it
// shows what the document alone is good for. The command is a module of its own: session-manager needs nothing of what is linked in here.
//
//	client NODE KEY CLIENTE PHONE EMULATOR
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"client/generated"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "client:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	node, key, cliente, phone, emulator := args[0], args[1], args[2], args[3], args[4]
	api, err := generated.NewClientWithResponses(node, generated.WithRequestEditorFn(func(_ context.Context, r *http.Request) error {
		r.Header.Set("Authorization", "Bearer "+key)
		return nil
	}))
	if err != nil {
		return err
	}
	code, err := api.MakePairingCodeWithResponse(ctx, &generated.MakePairingCodeParams{XClienteId: cliente},
		generated.MakePairingCodeJSONRequestBody{Phone: phone})
	if err != nil {
		return err
	}
	if code.JSON200 == nil {
		return fmt.Errorf("pair: %s", code.Body)
	}
	typed, err := http.Post(emulator+"/phones/"+phone+"/code", "application/json", strings.NewReader(`{"code":"`+code.JSON200.Code+`"}`))
	if err != nil {
		return err
	}
	typed.Body.Close()
	for {
		status, err := api.GetStatusWithResponse(ctx, &generated.GetStatusParams{XClienteId: cliente})
		if err != nil {
			return err
		}
		if status.JSON200 != nil && status.JSON200.CanSendMessages {
			break
		}
		time.Sleep(50 * time.Millisecond)
	}
	var text generated.SendJSONBody
	if err := text.FromText(generated.Text{To: "5491100000001", Message: "made by a generator"}); err != nil {
		return err
	}
	sent, err := api.SendWithResponse(ctx, &generated.SendParams{XClienteId: cliente}, generated.SendJSONRequestBody(text))
	if err != nil {
		return err
	}
	if sent.JSON200 == nil {
		return fmt.Errorf("send: %s", sent.Body)
	}
	fmt.Println("ok      a client made of the document has paired an account and sent", sent.JSON200.MessageId)
	return nil
}
