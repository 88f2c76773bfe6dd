// Package s3test starts a real S3 server for the tests that store attachments in a bucket. The server is SeaweedFS,
// whose executable "weed" must be on the PATH.
//
//	server := s3test.Start(t)
//	attachments, err := attachmentbucket.New("s3://"+server.NewBucket(t), server.Getenv)
package s3test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

// EnvEnable names the environment variable that enables the S3 tests. They are skipped if the variable is unset or
// empty.
const EnvEnable = "MOTCUA_TEST_S3"

// Server is a local S3 server for tests, started by [Start]. It accepts only signed requests.
type Server struct {
	// Client is connected to the server with administrator rights.
	Client *minio.Client
	// Env holds the AWS environment variables for the server's address and credentials, such as AWS_ENDPOINT_URL.
	Env map[string]string
}

// Start starts an S3 server on the loopback interface, and waits until it responds, which takes a few seconds. The
// server stops when the test ends. Start skips the test if the environment variable named by [EnvEnable] is unset or
// empty.
func Start(t testing.TB) *Server {
	t.Helper()
	if os.Getenv(EnvEnable) == "" {
		t.Skip("attachments in a bucket are not tested; ./test.sh bucket tests them")
	}

	dir := t.TempDir()
	key := rand.Text()
	secret := rand.Text()
	usersFile := filepath.Join(dir, "users.json")
	users := fmt.Appendf(nil, `{"identities": [{"name": "test", "credentials": [{"accessKey": %q, "secretKey": %q}], "actions": ["Admin"]}]}`, key, secret)
	check(t, os.WriteFile(usersFile, users, 0o600))

	// Give every listener a free port, so that several servers can run at once. Port 0 turns off the unused Iceberg
	// catalogue, which would otherwise listen on a fixed port.
	args := []string{
		"server", "-dir=" + dir, "-ip=127.0.0.1", "-master.volumeSizeLimitMB=64", "-volume.max=100",
		"-s3", "-s3.config=" + usersFile, "-s3.port.iceberg=0",
	}
	portFlags := []string{
		"s3.port", "s3.port.grpc", "master.port", "master.port.grpc",
		"volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc",
	}
	ports := freePorts(t, len(portFlags))
	for i, flag := range portFlags {
		args = append(args, fmt.Sprintf("-%s=%d", flag, ports[i]))
	}

	var log bytes.Buffer
	weed := exec.Command("weed", args...)
	weed.Dir = dir
	weed.Stdout = &log
	weed.Stderr = &log
	check(t, weed.Start())
	stop := func() {
		_ = weed.Process.Kill() // the process may already have exited
		_ = weed.Wait()
	}
	t.Cleanup(stop)

	host := fmt.Sprintf("127.0.0.1:%d", ports[0])
	client, err := minio.New(host, &minio.Options{Creds: credentials.NewStaticV4(key, secret, ""), MaxRetries: 1})
	check(t, err)
	env := map[string]string{
		"AWS_ENDPOINT_URL":      "http://" + host,
		"AWS_ACCESS_KEY_ID":     key,
		"AWS_SECRET_ACCESS_KEY": secret,
	}

	// Requests fail while the server is starting, so an error counts only after the deadline.
	deadline := time.Now().Add(2 * time.Minute)
	for {
		_, err := client.ListBuckets(t.Context())
		if err == nil {
			return &Server{Client: client, Env: env}
		}
		if time.Now().After(deadline) {
			stop() // so that nothing writes to log while it is printed
			t.Fatalf("SeaweedFS does not start: %v\n%s", err, &log)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// Getenv returns s.Env[name]. Use it in place of [os.Getenv] to point an S3 client at the server.
func (s *Server) Getenv(name string) string { return s.Env[name] }

// NewBucket creates an empty bucket and returns its name.
func (s *Server) NewBucket(t testing.TB) string {
	t.Helper()
	name := strings.ToLower(rand.Text())
	check(t, s.Client.MakeBucket(t.Context(), name, minio.MakeBucketOptions{}))
	return name
}

// Keys returns the keys of all objects in the bucket. A key appears once for each stored version of its object.
func (s *Server) Keys(t testing.TB, bucket string) (keys []string) {
	t.Helper()
	everything := minio.ListObjectsOptions{Recursive: true, WithVersions: true}
	for object := range s.Client.ListObjectsIter(t.Context(), bucket, everything) {
		check(t, object.Err)
		if !strings.HasSuffix(object.Key, "/") { // SeaweedFS lists its empty folders
			keys = append(keys, object.Key)
		}
	}
	return keys
}

// freePorts returns n distinct TCP ports that are free on the loopback interface. The ports are not reserved, so
// another process could take them before the caller does.
func freePorts(t testing.TB, n int) (ports []int) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		check(t, err)
		defer l.Close()
		ports = append(ports, l.Addr().(*net.TCPAddr).Port)
	}
	return ports
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
