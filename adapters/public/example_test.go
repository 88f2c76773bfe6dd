package public_test

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
)

// Without Config.Login, applicants can follow and answer their cases, but cannot apply.
func Example() {
	eng, err := engine.Open(context.Background(), engine.Config{Store: memory.New(memory.Config{})})
	if err != nil {
		log.Fatal(err)
	}
	access, err := signin.New(eng, signin.Config{})
	if err != nil {
		log.Fatal(err)
	}

	pages, err := public.New(eng, public.Config{Access: access})
	if err != nil {
		log.Fatal(err)
	}
	server, err := httpapi.New(eng, httpapi.Config{Access: access, Public: pages})
	if err != nil {
		log.Fatal(err)
	}

	response := httptest.NewRecorder()
	server.ServeHTTP(response, httptest.NewRequest(http.MethodGet, "http://localhost/lookup", nil))
	fmt.Println(response.Code, response.Header().Get("Cache-Control"))
	// Output: 200 no-store
}
