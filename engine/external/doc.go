// Package external loads and checks the lists of official systems.
package external
