/** Starting and killing the programs that the controller runs. */
package baton.controller.process;
