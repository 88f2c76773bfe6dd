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

// ValidateOCEL returns the first violation of OCEL 2.0 that it finds in a JSON file, or nil. It checks that the four
// parts exist, that types and attributes are declared and values match them, that no two events and no two objects
// share an id, and that every referenced object exists. It also refuses JSON fields that it does not know.
func ValidateOCEL(b []byte) error {
	var log ocelLog
	decoder := json.NewDecoder(bytes.NewReader(b))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&log); err != nil {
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
	for _, object := range *log.Objects {
		objects[object.ID] = true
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

// values has a check for the value of each OCEL attribute type.
var values = map[string]func(string) error{
	"string":  kinds["string"],
	"time":    kinds["date"],
	"integer": kinds["int"],
	"float":   kinds["float"],
	"boolean": kinds["boolean"],
}

// checkItems checks a list of events or of objects against the declared types. objects has the ids of all objects.
func checkItems(items []ocelItem, types map[string]map[string]string, objects map[string]bool, areEvents bool) error {
	seen := map[string]bool{}
	for _, item := range items {
		// An event has a time of its own. An object has none, but each of its values has one.
		hasNewID := item.ID != "" && !seen[item.ID]
		hasTime := item.Time != nil
		if !hasNewID || types[item.Type] == nil || hasTime != areEvents {
			return fmt.Errorf("%q of type %s: missing or repeated id, unknown type, or no time", item.ID, strconv.Quote(item.Type))
		}
		seen[item.ID] = true
		if err := checkInstant(item.Time); err != nil {
			return err
		}

		if err := item.checkAttributes(types[item.Type], !areEvents); err != nil {
			return err
		}
		for _, related := range item.Relationships {
			if !objects[related.Object] || related.Qualifier == nil {
				return fmt.Errorf("%q refers to %q, which is unknown or has no qualifier", item.ID, related.Object)
			}
		}
	}
	return nil
}

// checkAttributes checks that each attribute is declared, has a value of the declared type, and has a time if and
// only if needsTime is set.
func (item *ocelItem) checkAttributes(declared map[string]string, needsTime bool) error {
	for _, attr := range item.Attributes {
		hasTime := attr.Time != nil
		if attr.Name == nil || attr.Value == nil || hasTime != needsTime {
			return fmt.Errorf("%q has an attribute without a name, a value or a time", item.ID)
		}
		kind := declared[*attr.Name]
		if kind == "" {
			return fmt.Errorf("%q has an attribute %q, which is not declared", item.ID, *attr.Name)
		}

		checkValue := values[kind]
		if err := checkValue(*attr.Value); err != nil {
			return fmt.Errorf("%q, %q: %w", item.ID, *attr.Name, err)
		}
		if err := checkInstant(attr.Time); err != nil {
			return err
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
