/** How users' commands reach the controllers' API: addresses, credentials and failover. */
package baton.dist.client;
