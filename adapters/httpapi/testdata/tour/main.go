// Command tour repeats the HTTP guide's example with a client generated from the OpenAPI
// description: it uploads a scan, opens a case with it, moves the case, asks why it is due,
// and reads all of that from the feed. Package client exists only while the test runs.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"

	"github.com/motcua/motcua/adapters/httpapi/testdata/client"
)

func main() {
	ctx := context.Background()
	c, err := client.NewClientWithResponses(os.Getenv("MOTCUA_URL")+"/api/v1", client.WithRequestEditorFn(func(_ context.Context, r *http.Request) error {
		r.Header.Set("Authorization", "Bearer "+os.Getenv("MOTCUA_TOKEN"))
		return nil
	}))
	check(err)
	scan, err := c.AttachmentUploadWithBodyWithResponse(ctx, &client.AttachmentUploadParams{FileName: new("scan.pdf")}, "application/octet-stream", strings.NewReader("%PDF-1.7 a scan"))
	check(err)
	opened, err := c.CaseOpenWithResponse(ctx, &client.CaseOpenParams{}, client.Opening{
		Procedure: "extract",
		Input:     &map[string]any{"requester": "Đỗ Minh", "copies": 2, "declaration": scan.JSON201.Id},
	})
	check(err)
	seen := opened.HTTPResponse.Header.Get("ETag")
	moved, err := c.CaseDoWithResponse(ctx, opened.JSON201.Number, &client.CaseDoParams{IfMatch: &seen}, client.Command{Event: "submit"})
	check(err)
	why, err := c.CaseDueWithResponse(ctx, opened.JSON201.Number, &client.CaseDueParams{})
	check(err)
	fmt.Println(moved.JSON200.State, len(why.JSON200.Dues))

	all := "0"
	heard, err := c.Feed(ctx, &client.FeedParams{After: &all})
	check(err)
	defer heard.Body.Close()
	lines := bufio.NewScanner(heard.Body)
	for n := 0; n < 2 && lines.Scan(); {
		if id, found := strings.CutPrefix(lines.Text(), "id: "); found {
			fmt.Println("heard of", id)
			n++
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
