package procedure

import (
	"slices"
	"strings"
)

// checkTask checks a state whose work a program does, and that no other state has a move of a
// program (C48). It warns if only the program can move a case on (C49).
func (c *compiler) checkTask(def *StateDef, s *State) {
	path := "states." + s.Name
	if s.Final() || c.isUnreadable(path+".task") {
		return
	}
	hasOwnMove, hasOtherExit := false, false
	for _, m := range s.Moves {
		leaves := slices.ContainsFunc(m.Branches, func(b Branch) bool { return b.To != "" })
		hasOtherExit = hasOtherExit || leaves && !m.everywhere && !slices.Equal(m.By, []string{ByProgram})
		if !slices.Contains(m.By, ByProgram) {
			continue
		}
		// A return by a program would count as a loop of the unit that owns the state.
		if hasOwnMove = true; s.Task == "" {
			c.fault("C48 state", m.path, s.Name)
		} else if slices.ContainsFunc(m.Branches, func(b Branch) bool { return b.Stays() || b.SendsBack }) {
			c.fault("C48 move", m.path)
		}
	}
	if s.Task == "" {
		return
	}
	c.checkSlug(path+".task", strings.ReplaceAll(s.Task, "-", "_"), "_")
	switch {
	case def.WaitsFor != "" || len(def.Opens) > 0:
		c.fault("C48 waits", path+".task")
	case !hasOwnMove:
		c.fault("C48", path+".task", s.Task)
	case !hasOtherExit:
		c.warn("C49", path, s.Name)
	}
}
