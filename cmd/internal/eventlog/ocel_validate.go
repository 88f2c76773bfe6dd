package eventlog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"time"
)

// The four parts of a log. Values are text, whatever their declared type.
type (
	ocelLog struct {
		EventTypes  *[]ocelType `json:"eventTypes"`
		ObjectTypes *[]ocelType `json:"objectTypes"`
		Events      *[]ocelItem `json:"events"`
		Objects     *[]ocelItem `json:"objects"`
	}
	ocelType struct {
		Name       *string `json:"name"`
		Attributes *[]struct {
			Name string `json:"name"`
			Type string `json:"type"`
		} `json:"attributes"`
	}
	ocelItem struct {
		ID         string  `json:"id"`
		Type       string  `json:"type"`
		Time       *string `json:"time"` // of events
		Attributes []struct {
			Name  *string `json:"name"`
			Value *string `json:"value"`
			Time  *string `json:"time"` // of objects
		} `json:"attributes"`
		Relationships []struct {
			Object    string  `json:"objectId"`
			Qualifier *string `json:"qualifier"`
		} `json:"relationships"`
	}
)

// ValidateOCEL returns the first violation of OCEL 2.0 in a JSON file, or nil. It checks
// that the four parts exist, that types and attributes are declared and values match
// them, that ids are unique, and that every referenced object exists.
func ValidateOCEL(b []byte) error {
	var log ocelLog
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&log); err != nil {
		return err
	}
	if log.EventTypes == nil || log.ObjectTypes == nil || log.Events == nil || log.Objects == nil {
		return fmt.Errorf("one of the four parts is missing")
	}
	eventTypes, err := typesOf(*log.EventTypes)
	if err != nil {
		return err
	}
	objectTypes, err := typesOf(*log.ObjectTypes)
	if err != nil {
		return err
	}
	objects := map[string]bool{}
	for _, o := range *log.Objects {
		objects[o.ID] = true
	}
	if err := checkItems(*log.Events, eventTypes, objects, true); err != nil {
		return fmt.Errorf("event %w", err)
	}
	if err := checkItems(*log.Objects, objectTypes, objects, false); err != nil {
		return fmt.Errorf("object %w", err)
	}
	return nil
}

// typesOf returns the type of each attribute, by event or object type.
func typesOf(list []ocelType) (map[string]map[string]string, error) {
	types := map[string]map[string]string{}
	for _, t := range list {
		if t.Name == nil || t.Attributes == nil || types[*t.Name] != nil {
			return nil, fmt.Errorf("a type is repeated, or has no name or attributes")
		}
		types[*t.Name] = map[string]string{}
		for _, a := range *t.Attributes {
			if values[a.Type] == nil || types[*t.Name][a.Name] != "" {
				return nil, fmt.Errorf("attribute %q is repeated or has the invalid type %q", a.Name, a.Type)
			}
			types[*t.Name][a.Name] = a.Type
		}
	}
	return types, nil
}

var values = map[string]func(string) error{
	"string": kinds["string"], "time": kinds["date"], "integer": kinds["int"], "float": kinds["float"], "boolean": kinds["boolean"],
}

// checkItems checks events (timed), which have a time, or objects, whose values have
// one.
func checkItems(list []ocelItem, types map[string]map[string]string, objects map[string]bool, timed bool) error {
	ids := map[string]bool{}
	for _, x := range list {
		if x.ID == "" || ids[x.ID] || types[x.Type] == nil || (x.Time != nil) != timed {
			return fmt.Errorf("%q of type %s: missing or repeated id, unknown type, or no time", x.ID, strconv.Quote(x.Type))
		}
		ids[x.ID] = true
		if err := checkInstant(x.Time); err != nil {
			return err
		}
		for _, a := range x.Attributes {
			if a.Name == nil || a.Value == nil || (a.Time == nil) != timed {
				return fmt.Errorf("%q has an attribute without a name, a value or a time", x.ID)
			}
			kind := types[x.Type][*a.Name]
			if kind == "" {
				return fmt.Errorf("%q has an attribute %q, which is not declared", x.ID, *a.Name)
			}
			if err := values[kind](*a.Value); err != nil {
				return fmt.Errorf("%q, %q: %w", x.ID, *a.Name, err)
			}
			if err := checkInstant(a.Time); err != nil {
				return err
			}
		}
		for _, r := range x.Relationships {
			if !objects[r.Object] || r.Qualifier == nil {
				return fmt.Errorf("%q refers to %q, which is unknown or has no qualifier", x.ID, r.Object)
			}
		}
	}
	return nil
}

func checkInstant(text *string) error {
	if text == nil {
		return nil
	}
	_, err := time.Parse(time.RFC3339Nano, *text)
	return err
}
