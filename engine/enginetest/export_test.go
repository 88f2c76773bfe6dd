package enginetest

import "github.com/motcua/motcua/engine"

// AfterLine has a function called for every opened case after each line of a scenario.
func (c *Config) AfterLine(look func(eng *engine.Engine, district, id string)) { c.afterLine = look }
