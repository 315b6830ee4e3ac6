/** Cancel, hold and release over HTTP, through the handlers that serve scancel and scontrol. */
package baton.controller.web.action;
