/**
 * JobSubmitPlugins: a site's rules for new jobs and for updates. They run on the controller that
 * received the request, before it becomes a command (ADR 0070).
 */
package baton.controller.rpc.submit;
