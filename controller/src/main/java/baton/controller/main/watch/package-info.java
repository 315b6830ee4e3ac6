/** What a running controller keeps an eye on, on its own host. */
package baton.controller.main.watch;
