package attachmentbucket_test

import (
	"fmt"

	"github.com/motcua/motcua/adapters/attachmentbucket"
)

// New validates the address without connecting. Pass the bucket that it returns to engine.Config.Attachments.
func ExampleNew() {
	env := map[string]string{"AWS_ACCESS_KEY_ID": "motcua", "AWS_SECRET_ACCESS_KEY": "secret"}
	getenv := func(name string) string { return env[name] } // os.Getenv in a real program

	_, err := attachmentbucket.New("s3://motcua/province?endpoint=https://s3.example", getenv)
	fmt.Println(err)

	// The endpoint parameter is required, because there is no default server.
	_, err = attachmentbucket.New("s3://motcua/province", getenv)
	fmt.Println(err)
	// Output:
	// <nil>
	// name the S3 server with ?endpoint=https://s3.example, or in AWS_ENDPOINT_URL
}
