package n8n

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"slices"
)

// object is a JSON object.
type object = map[string]any

// client calls n8n as its owner. It uses the editor's routes under /rest, and the public API to read executions, which the editor's
// routes return in a private encoding.
type client struct {
	http   *http.Client // has the session cookie
	header http.Header  // has the key for the public API
	active []string     // IDs of the active flows
}

// signUp creates the owner of a new n8n, and returns a client that is signed in.
func signUp(ctx context.Context) (*client, error) {
	jar, err := cookiejar.New(nil)
	if err != nil {
		return nil, err
	}
	c := &client{http: &http.Client{Jar: jar}, header: http.Header{}}
	owner := object{"email": "owner@example.com", "firstName": "Test", "lastName": "Owner", "password": "Aa1" + rand.Text()}
	if err := c.rest(ctx, "/owner/setup", owner, nil); err != nil {
		return nil, err
	}
	var key struct{ RawAPIKey string }
	request := object{"label": "checks", "scopes": []string{"execution:list", "execution:read"}, "expiresAt": nil}
	if err := c.rest(ctx, "/api-keys", request, &key); err != nil {
		return nil, err
	}
	c.header.Set("X-N8N-API-Key", key.RawAPIKey)
	return c, nil
}

// rest posts to one of the editor's routes, and decodes the data of the response into out, unless out is nil.
func (c *client) rest(ctx context.Context, path string, in, out any) error {
	return callJSON(ctx, c.http, http.MethodPost, serverURL+"/rest"+path, nil, in, &struct{ Data any }{out})
}

func (c *client) createCredential(ctx context.Context, credential object) (id string, err error) {
	var out struct{ ID string }
	err = c.rest(ctx, "/credentials", credential, &out)
	return out.ID, err
}

// activate saves a flow, activates it and returns its ID.
func (c *client) activate(ctx context.Context, f *flow) (id string, err error) {
	var saved struct{ ID, VersionID string }
	if err := c.rest(ctx, "/workflows", f, &saved); err != nil {
		return "", err
	}
	if err := c.rest(ctx, "/workflows/"+saved.ID+"/activate", object{"versionId": saved.VersionID}, nil); err != nil {
		return "", err
	}
	c.active = append(c.active, saved.ID)
	return saved.ID, nil
}

func (c *client) deactivateAll(ctx context.Context) (err error) {
	for _, id := range c.active {
		err = errors.Join(err, c.rest(ctx, "/workflows/"+id+"/deactivate", object{}, nil))
	}
	c.active = nil
	return err
}

// execution is one run of a flow.
type execution struct {
	Status string
	Data   struct {
		ResultData struct {
			LastNodeExecuted string
			Error            struct{ Message, Description string }
			RunData          map[string][]struct { // by node name
				Data struct{ Main [][]json.RawMessage }
			}
		}
	}
}

func (e execution) finished() bool {
	return !slices.Contains([]string{"new", "running", "waiting"}, e.Status)
}

// output returns the items that a node produced on its first output in its first run.
func (e execution) output(node string) []json.RawMessage {
	if runs := e.Data.ResultData.RunData[node]; len(runs) > 0 && len(runs[0].Data.Main) > 0 {
		return runs[0].Data.Main[0]
	}
	return nil
}

func (e execution) String() string {
	result := e.Data.ResultData
	return fmt.Sprintf("%s at node %q %s %s", e.Status, result.LastNodeExecuted, result.Error.Message, result.Error.Description)
}

// executions returns the executions of a flow, including test runs in the editor.
func (c *client) executions(ctx context.Context, flowID string) ([]execution, error) {
	var out struct{ Data []execution }
	err := callJSON(ctx, c.http, http.MethodGet, serverURL+"/api/v1/executions?includeData=true&workflowId="+flowID, c.header, nil, &out)
	return out.Data, err
}

// callJSON sends in as JSON, unless it is nil, and decodes the response into out. A status other than 2xx is an error.
func callJSON(ctx context.Context, client *http.Client, method, url string, header http.Header, in, out any) (err error) {
	var body []byte
	if in != nil {
		if body, err = json.Marshal(in); err != nil {
			return err
		}
	}
	status, response, err := roundTrip(ctx, client, method, url, header, body)
	if err != nil {
		return err
	}
	if status/100 != 2 {
		return fmt.Errorf("%s %s: status %d: %.500s", method, url, status, response)
	}
	if err := json.Unmarshal(response, out); err != nil {
		return fmt.Errorf("%s %s: %w in %.500s", method, url, err, response)
	}
	return nil
}

func roundTrip(ctx context.Context, client *http.Client, method, url string, header http.Header, body []byte) (int, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	if header != nil {
		req.Header = header.Clone()
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := client.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	response, err := io.ReadAll(resp.Body)
	return resp.StatusCode, response, err
}
