/**
 * Infrastructure for RPC handlers: routing ({@code HandlerTable}), authorization, replies and
 * response caching.
 */
package baton.controller.rpc.handler;
