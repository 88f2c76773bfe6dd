// Package s3test gives a test a real S3 server: SeaweedFS, whose program weed must be on the PATH.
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

// EnvEnable is the variable that enables the tests on a bucket. If it is empty, they are skipped.
const EnvEnable = "MOTCUA_TEST_S3"

// Server is a running S3 server that demands signed requests.
type Server struct {
	// Client may do everything.
	Client *minio.Client
	// Env has the AWS variables that lead to the server, by name.
	Env map[string]string
}

// Start starts a server on loopback, which takes some seconds, and stops it when the test ends. It skips the test if
// the variable [EnvEnable] is unset or empty.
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

	// So that several servers can run at once, the listeners get free ports, and the unused Iceberg catalogue, whose
	// default port is fixed, is turned off with port 0.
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
		_ = weed.Process.Kill() // it may be gone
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

// Getenv returns a variable of Env.
func (s *Server) Getenv(name string) string { return s.Env[name] }

// NewBucket creates an empty bucket and returns its name.
func (s *Server) NewBucket(t testing.TB) string {
	t.Helper()
	name := strings.ToLower(rand.Text())
	check(t, s.Client.MakeBucket(t.Context(), name, minio.MakeBucketOptions{}))
	return name
}

// Keys returns the keys of a bucket, one for each version of an object.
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

// freePorts returns n different ports that were free a moment ago.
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
