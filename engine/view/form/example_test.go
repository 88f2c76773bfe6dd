package form_test

import (
	"encoding/json"
	"fmt"
	"log"

	"github.com/motcua/motcua/engine/view/form"
)

// The properties keep their order, which a map would lose.
func Example() {
	const text = `{"type": "object", "properties": {
		"street": {"title": "Street", "type": "string"},
		"floors": {"title": "Floors", "type": "integer"}
	}}`

	var schema form.Schema
	if err := json.Unmarshal([]byte(text), &schema); err != nil {
		log.Fatal(err)
	}
	for _, property := range schema.Properties {
		fmt.Println(property.Key, property.Type)
	}
	// Output:
	// street string
	// floors integer
}
