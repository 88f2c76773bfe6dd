// Package backup copies and restores a store.
package backup
