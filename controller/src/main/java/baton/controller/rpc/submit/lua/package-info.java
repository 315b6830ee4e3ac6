/** job_submit/lua: what a site's job_submit.lua can read and change, and what its result means. */
package baton.controller.rpc.submit.lua;
